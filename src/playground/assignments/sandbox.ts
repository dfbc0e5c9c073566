// Isolates a student's program with bubblewrap. The program gets its own processes, a network that has only a loopback
// interface, and a file system that has only its own folder and, read-only, the installed software.
import { spawn, spawnSync, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { lchownSync, lstatSync, readFileSync, readdirSync, readlinkSync, realpathSync } from 'node:fs';
import { Server, connect } from 'node:net';
import { dirname, join } from 'node:path';
import { ignoringErrors } from '../../common/ignoring-errors.js';
import { findSoftware, OWN_BIN, type Environment, type Software } from './software.js';

const NOBODY = 65534;
const NAMESPACES = ['--unshare-pid', '--unshare-net', '--unshare-ipc', '--unshare-uts', '--die-with-parent'];
const OWN_FOLDERS = '--proc /proc --dev /dev --perms 1777 --tmpfs /dev/shm --perms 1777 --tmpfs /tmp'.split(' ');
/**
 * Root's files and devices belong to user 0 even if it has no capabilities and is in a user namespace. Root therefore
 * keeps only the right to enter the program's folder and to become another user, which it then does.
 */
const AS_NOBODY = [
  ...'--cap-drop ALL --cap-add CAP_SETUID --cap-add CAP_SETGID --cap-add CAP_DAC_OVERRIDE'.split(' '),
  ...`setpriv --reuid ${NOBODY} --regid ${NOBODY} --clear-groups --inh-caps -all`.split(' '),
];
const O_CLOEXEC = 0o2000000;
const MAX_CONNECTIONS = 256;
/**
 * Runs in the sandbox before the program, and reports that the sandbox works. If it is given a port, it opens that port
 * on the sandbox's loopback interface and hands the listening socket to the marker.
 */
const REPORT_READY = `const port = Number(process.argv[1]);
const report = (server) => process.send('ready', server, () => process.exit());
if (port === 0) report();
else require('node:net').createServer().listen(port, '127.0.0.1', function () { report(this); });`;
/** The program must not inherit the channel to the marker, which is file descriptor 3. */
const START = '"$1" -e "$2" "$3" && unset NODE_CHANNEL_FD NODE_CHANNEL_SERIALIZATION_MODE && exec sh -c "$4" 3>&-';

/** Thrown if this computer cannot isolate programs. The message gives the reason. */
export class NoSandboxError extends Error {}

export interface Launch {
  readonly command: string;
  /** The only folder of this computer that the program can change. */
  readonly folder: string;
  readonly cwd: string;
  readonly variables: Environment;
  /** A port of 127.0.0.1 that the program can reach. */
  readonly port: number | undefined;
  /** Called once the isolation is in place. If it is never called, the program has not run. */
  readonly onReady: () => void;
}

export class Sandbox {
  readonly #bwrap: string;
  readonly #software: Software;
  readonly #options: readonly string[];

  /**
   * @param secrets files and folders that stay hidden even if they are among the installed software.
   * @throws NoSandboxError
   */
  constructor(env: Environment, secrets: readonly string[]) {
    if (process.platform !== 'linux') throw new NoSandboxError('that needs Linux');
    // Look it up now, because the program has another PATH.
    this.#bwrap = spawnSync('/bin/sh', ['-c', 'command -v bwrap'], { env, encoding: 'utf8' }).stdout.trim();
    if (this.#bwrap === '') throw new NoSandboxError('bubblewrap is not installed');
    this.#software = findSoftware(env);
    const ownNode = ['--dir', OWN_BIN, '--symlink', process.execPath, `${OWN_BIN}/node`];
    this.#options = [...NAMESPACES, ...OWN_FOLDERS, ...ownNode, ...mountsOf(this.#software.paths, secrets)];
    // An interpreter that works only outside the sandbox would make correct programs fail.
    for (const command of [[process.execPath, '--version'], ...this.#software.checks]) this.#check(command);
  }

  spawn({ command, folder, cwd, variables, port, onReady }: Launch): ChildProcessWithoutNullStreams {
    if (isRoot())
      for (const name of ['.', ...readdirSync(folder, { recursive: true, encoding: 'utf8' })])
        lchownSync(join(folder, name), NOBODY, NOBODY);
    const start = ['sh', '-c', START, 'sh', process.execPath, REPORT_READY, String(port ?? 0), command];
    const mounts = [...parentOf(folder), '--bind', folder, folder, '--chdir', cwd];
    const child = spawn(this.#bwrap, this.#argumentsOf(mounts, start), {
      env: { ...this.#software.env, HOME: folder, ...variables },
      stdio: ['pipe', 'pipe', 'pipe', 'ipc', ...replacingInherited()],
      // This also starts a session without a terminal, so the program cannot type into the teacher's.
      detached: true,
    });
    child.once('message', (_, server) => {
      if (server instanceof Server && port !== undefined) {
        forward(server, port);
        child.once('close', () => server.close());
      }
      onReady();
    });
    return child as ChildProcessWithoutNullStreams;
  }

  #argumentsOf(options: readonly string[], command: readonly string[]): string[] {
    return [
      ...this.#options,
      ...options,
      '--remount-ro',
      '/',
      ...(isRoot() ? AS_NOBODY : ['--unshare-user']),
      ...command,
    ];
  }

  #check(command: readonly string[]): void {
    const { error, status, stderr } = spawnSync(this.#bwrap, this.#argumentsOf(['--chdir', '/tmp'], command), {
      env: { ...this.#software.env, HOME: '/tmp' },
      encoding: 'utf8',
    });
    if (error !== undefined) throw new NoSandboxError(error.message);
    if (status !== 0) throw new NoSandboxError(`bubblewrap cannot run ${command[0]} (${stderr.trim().split('\n')[0]})`);
  }
}

/** After sudo, the process stops being root once this module has loaded. */
function isRoot(): boolean {
  return process.getuid?.() === 0;
}

/** Returns bubblewrap's options for these paths. Where one path contains another, the inner one decides. */
function mountsOf(shown: readonly string[], secrets: readonly string[]): string[] {
  const paths = [
    ...shown.map((path) => ({ path, isShown: true })),
    ...secrets.flatMap((path) => ignoringErrors(() => ({ path: realpathSync(path), isShown: false })) ?? []),
  ].sort((a, b) => a.path.length - b.path.length);
  return paths.flatMap(({ path, isShown }, index) => {
    const outer = paths.slice(0, index).findLast((other) => `${path}/`.startsWith(`${other.path}/`));
    if (isShown === (outer?.isShown ?? false)) return [];
    const stats = lstatSync(path);
    if (!isShown) return stats.isDirectory() ? ['--tmpfs', path] : ['--ro-bind', '/dev/null', path];
    const mount = stats.isSymbolicLink() ? ['--symlink', readlinkSync(path)] : ['--ro-bind', path];
    return [...parentOf(path), ...mount, path];
  });
}

/** Creates the folders above a mount. Left to itself, bubblewrap would close them to the user `nobody`. */
function parentOf(path: string): string[] {
  return ['--dir', dirname(path)];
}

/**
 * Returns entries of `stdio`, from descriptor 4 on, that replace the files that the teacher's shell has left open with
 * unused pipes. Neither Node.js nor bubblewrap closes all such files.
 */
function replacingInherited(): ('pipe' | 'ignore')[] {
  const inherited = readdirSync('/proc/self/fd').filter((fd) => {
    const flags = ignoringErrors(() => /^flags:\s+(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8'))?.[1]);
    return flags !== undefined && (parseInt(flags, 8) & O_CLOEXEC) === 0;
  });
  const length = Math.max(0, ...inherited.map(Number)) + 1;
  return Array.from({ length }, (_, fd) => (inherited.includes(String(fd)) ? 'pipe' : 'ignore')).slice(4);
}

/** Passes the connections to a server in the sandbox on to the same port outside. */
function forward(server: Server, port: number): void {
  server.maxConnections = MAX_CONNECTIONS;
  server.on('connection', (inside) => {
    const outside = connect({ port, host: '127.0.0.1', allowHalfOpen: true, noDelay: true });
    inside.allowHalfOpen = true;
    inside.setNoDelay().pipe(outside).pipe(inside);
    inside.on('error', () => outside.destroy());
    outside.on('error', () => inside.destroy());
  });
}
