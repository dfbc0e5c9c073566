// @build program
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { onOutput } from './on-output.js';
import { need, needOf, type Need } from './programs.js';
import { waitFor } from './wait.js';

/** The path at which the systemd unit expects minichain. This checkout is mounted there. */
const INSTALLED = '/opt/minichain';
const SERVICE_USER = 990;
const FILES: Readonly<Record<string, string>> = {
  'etc/passwd': `root:x:0:0::/root:/bin/sh\nminichain:x:${SERVICE_USER}:${SERVICE_USER}::/home/minichain:/usr/sbin/nologin\n`,
  'etc/group': `root:x:0:\nminichain:x:${SERVICE_USER}:\n`,
  'etc/nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files\n',
  'etc/hosts': '127.0.0.1 localhost\n',
  'etc/hostname': 'test-machine\n',
  'etc/machine-id': '',
};

export interface Outcome {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Checks the prerequisites of SystemdMachine: root privileges and systemd-nspawn. */
export function needOfSystemd(): Need {
  if (process.getuid?.() !== 0) return need(false, 'only root may start a container of systemd');
  return needOf('systemd-nspawn', 'nsenter');
}

/**
 * A container booted with systemd. It uses the host's /usr, has its own network and /etc, and has this checkout at
 * /opt/minichain. It also has a user named minichain.
 */
export class SystemdMachine {
  #leader = '';

  private constructor(
    private readonly root: string,
    private readonly container: ChildProcess,
  ) {}

  static async boot(): Promise<SystemdMachine> {
    const root = mkdtempSync(join(tmpdir(), 'minichain-systemd-'));
    chmodSync(root, 0o755);
    for (const name of ['usr/lib', 'etc/systemd/system', 'root', 'var', 'run', 'tmp', 'proc', 'sys', 'dev', 'opt']) {
      mkdirSync(join(root, name), { recursive: true });
    }
    for (const name of ['bin', 'sbin', 'lib', 'lib64']) symlinkSync(`usr/${name}`, join(root, name));
    // systemd-nspawn needs an os-release file to recognise the directory as a system. It looks for the file before the
    // host's /usr is mounted, so copy it in.
    for (const name of ['etc/os-release', 'usr/lib/os-release']) copyFileSync('/usr/lib/os-release', join(root, name));
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(root, name), text);
    symlinkSync('/usr/lib/systemd/system/basic.target', join(root, 'etc/systemd/system/default.target'));
    const mounts = ['--bind-ro=/usr', `--bind-ro=${resolve('.')}:${INSTALLED}`];
    const own = ['--private-network', '--register=no', '--keep-unit', '--link-journal=no', '--resolv-conf=off'];
    const container = spawn('systemd-nspawn', ['-q', `-D${root}`, ...mounts, ...own, '--timezone=off', '--boot'], {
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    onOutput(container, (chunk) => (output += chunk));
    const machine = new SystemdMachine(root, container);
    try {
      await waitFor('systemd has started', () => machine.#hasStarted(output), 30_000);
      return machine;
    } catch (error) {
      await machine.end();
      throw new Error(`no container of systemd: ${output}`, { cause: error });
    }
  }

  async #hasStarted(output: string): Promise<boolean> {
    if (this.container.exitCode !== null) throw new Error(output);
    const { pid } = this.container;
    this.#leader = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ')[0]!;
    if (this.#leader === '') return false;
    return /running|degraded/.test((await this.run('systemctl', 'is-system-running')).out);
  }

  /** Writes a world-readable file in the container. */
  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true });
    writeFileSync(join(this.root, path), text);
  }

  /** Runs a command in the container as root, in /root. */
  run(command: string, ...args: readonly string[]): Promise<Outcome> {
    const inside = ['-t', this.#leader, '--all', '--wdns=/root', '/usr/bin/env', '-i', 'HOME=/root'];
    const path = `PATH=${INSTALLED}/node_modules/.bin:/usr/bin:/usr/sbin`;
    return new Promise((done) => {
      execFile('nsenter', [...inside, path, command, ...args], (error, out, err) => {
        done({ code: error === null ? 0 : Number(error.code), out, err });
      });
    });
  }

  /** Runs the minichain that is installed in the container. */
  minichain(...args: readonly string[]): Promise<Outcome> {
    return this.run('node', `${INSTALLED}/scripts/minichain.mjs`, ...args);
  }

  async end(): Promise<void> {
    const { container } = this;
    if (container.exitCode === null && container.signalCode === null) {
      const isOver = new Promise((done) => container.once('close', done));
      // Killing the container's first process ends all of its processes, and then systemd-nspawn exits.
      if (this.#leader === '') container.kill('SIGKILL');
      else process.kill(Number(this.#leader), 'SIGKILL');
      await isOver;
    }
    rmSync(this.root, { recursive: true, force: true });
  }
}
