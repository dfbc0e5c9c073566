// @build page phone
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { startChild, type Child } from '../support/child.js';
import { freePort } from '../support/free-port.js';
import { MINICHAIN, LAUNCHER } from '../support/launcher.js';
import { need } from '../support/programs.js';
import { removableDirectory } from '../support/removable-directory.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { waitFor } from '../support/wait.js';

/**
 * Command prefix for a private network namespace. A cluster without configuration files uses fixed ports, which may be
 * taken on this machine.
 */
const ISOLATED = ['unshare', '-rn', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'] as const;
const isolation = need(
  spawnSync(ISOLATED[0], [...ISOLATED.slice(1), 'true']).status === 0,
  'a private network needs Linux, `unshare -rn` and `ip`',
);

/** A simulated machine, consisting of a folder and a loopback address. */
class Machine {
  readonly #env: Record<string, string>;
  #child: Child | undefined;

  private constructor(
    private readonly folder: string,
    host: string,
    private readonly ports: readonly [http: number, p2p: number],
  ) {
    const [http, p2p] = ports;
    this.#env = {
      PATH: process.env['PATH']!,
      MINICHAIN_URL: `127.0.0.1:${http}`,
      MINICHAIN_NODE_HTTP_PORT: String(http),
      MINICHAIN_NODE_P2P_HOST: host,
      MINICHAIN_NODE_P2P_PORT: String(p2p),
      MINICHAIN_NODE_ADVERTISED_ADDRESS: `${host}:${p2p}`,
    };
    mkdirSync(folder);
  }

  static async create(folder: string, host: string): Promise<Machine> {
    return new Machine(folder, host, [await freePort(), await freePort()]);
  }

  get address(): string {
    return `${this.#env['MINICHAIN_NODE_P2P_HOST']}:${this.ports[1]}`;
  }

  /** The output of the command that was started last. */
  get output(): string {
    return this.#child!.output;
  }

  /** Starts a command line in a shell, as a user would. */
  start(commandLine: string, env: Readonly<Record<string, string>> = {}): void {
    this.#child = this.#spawn(commandLine, env);
  }

  async run(commandLine: string): Promise<string> {
    const child = this.#spawn(commandLine, {});
    await child.code;
    return child.output;
  }

  ended(): Promise<number | null> {
    return this.#child!.code;
  }

  async stop(): Promise<void> {
    this.#child?.process.kill('SIGTERM');
    await this.#child?.code;
  }

  #spawn(commandLine: string, env: Readonly<Record<string, string>>): Child {
    const script = `minichain() { exec ${MINICHAIN} "$@"; }\n${commandLine}`;
    return startChild('sh', ['-c', script], { cwd: this.folder, env: { ...this.#env, ...env } });
  }
}

describe('start --open on one machine and start --join on another', () => {
  let directory: ReturnType<typeof removableDirectory>;
  let here: Machine;
  let there: Machine;

  beforeEach(async () => {
    directory = removableDirectory();
    here = await Machine.create(join(directory.path, 'here'), '127.0.0.2');
    there = await Machine.create(join(directory.path, 'there'), '127.0.0.3');
  });
  afterEach(async () => {
    await Promise.all([here.stop(), there.stop()]);
    directory.remove();
  });

  /** Waits for the join command that a node prints, and returns it. */
  const invitationOf = (machine: Machine): Promise<string> =>
    waitFor(
      'the node prints the join command',
      () => /^ {2}(minichain start --open --join .*)$/m.exec(machine.output)?.[1],
    );

  it.each([
    ['with the default settings', {}],
    ['with a custom network', { MINICHAIN_NETWORK_NAME: 'our-log', MINICHAIN_BLOCKCHAIN_DIFFICULTY: '3' }],
  ])('carries an entry from one machine to the other %s', async (_, settings) => {
    here.start('minichain start --open', settings);
    there.start(await invitationOf(here));
    await waitFor('the nodes are connected', () => here.output.includes('Connected to peer'));
    expect(await here.run('minichain submit "from here" --wait')).toContain('is in block 1');
    await waitFor('the other machine has the entry', async () =>
      (await there.run('minichain chain --limit 1')).includes('from here'),
    );
  });

  it('reports promptly that the other node is unreachable, and connects once it is up', async () => {
    there.start(`minichain start --join ${here.address}`);
    await waitFor('the node reports that it has no peers', () =>
      there.output.includes(`No peers yet, still trying. ${here.address}: no node`),
    );
    here.start('minichain start --open');
    await waitFor('the nodes are connected', () => there.output.includes('Connected to peer'));
  });

  it('points out that the file from `minichain init` needs --config', async () => {
    await here.run('minichain init');
    here.start('minichain start --open');
    expect(await invitationOf(here)).not.toContain('/log-');
    expect(here.output).toContain('minichain.toml is not read: name it with --config');
    await here.stop();
    here.start('minichain start --config minichain.toml --open');
    expect(await invitationOf(here)).toContain('/log-');
    expect(here.output).not.toContain('is not read');
  });

  it("refuses, in one line, a folder that contains another network's chain", async () => {
    there.start('minichain start');
    await waitFor('the node is up', () => there.output.includes('is up'));
    await there.stop();
    here.start('minichain start --open', { MINICHAIN_NETWORK_NAME: 'our-log' });
    there.start(await invitationOf(here));
    expect(await there.ended()).toBe(1);
    expect(there.output).toMatch(
      /^minichain: .* contains the chain of a different network from the one in --join: .*\n$/,
    );
  }, 60_000);
});

describe('in an empty folder', () => {
  /** Runs a script in a private network, with Node.js, the launcher and a log file as its arguments. */
  async function runIsolated(script: string, cwd: string): Promise<string> {
    const log = join(temporaryDirectory(), 'log');
    const args = [...ISOLATED.slice(1), 'sh', '-c', script, 'sh', process.execPath, LAUNCHER, log];
    const child = startChild(ISOLATED[0], args, { cwd, env: { PATH: process.env['PATH'] } });
    await child.code;
    return child.output;
  }

  it.skipIf(isolation.isMissing)(
    `\`minichain cluster\` runs three nodes with the page${isolation.note}`,
    async () => {
      const script = `
      node=$1 launcher=$2 log=$3
      minichain() { "$node" "$launcher" "$@"; }
      "$node" "$launcher" cluster >"$log" 2>&1 & cluster=$!
      until grep 'three nodes connected' "$log"; do kill -0 $cluster || exit; sleep 0.1; done
      minichain cluster list
      minichain submit 'Hello, chain' --wait
      minichain chain --limit 1 --url 127.0.0.1:8093
      "$node" -e 'fetch("http://127.0.0.1:8091/").then((page) => page.text()).then(console.log)'
      minichain cluster stop node-3
      kill -INT $cluster; wait $cluster; echo "ended with $?"`;
      const folder = temporaryDirectory();
      const text = await runIsolated(script, folder);
      expect(text).toMatch(/^node-3 +running +http:..127\.0\.0\.1:8093$/m);
      expect(text).toMatch(/^ +1 .* Hello, chain/m);
      expect(text).toContain('<!doctype html>');
      expect(text).toContain('ended with 0');
      expect(readdirSync(folder)).toEqual(['data']);
      expect(readdirSync(`${folder}/data`).toSorted()).toEqual(['node1', 'node2', 'node3']);
    },
    60_000,
  );

  it.skipIf(isolation.isMissing)(
    `commands lead into a running cluster, and past node-1${isolation.note}`,
    async () => {
      const script = `
      node=$1 launcher=$2 log=$3
      mkdir bin; PATH=$PWD/bin:$PATH
      printf '#!/bin/sh\\nexec "%s" "%s" "$@"\\n' "$node" "$launcher" >bin/minichain; chmod +x bin/minichain
      minichain cluster --coins >"$log" 2>&1 & cluster=$!
      until grep 'three nodes connected' "$log"; do kill -0 $cluster || exit; sleep 0.1; done
      minichain lab kill node-3
      minichain submit 'not posted' --node node-3; echo "submit ended with $?"
      pasted=$(minichain start --join 127.0.0.1:9091 2>&1 | tail -n 1); echo "$pasted"
      sh -c "exec env $pasted" >>"$log" 2>&1 & newcomer=$!
      until minichain status --json --url 127.0.0.1:8094 2>&1 | grep -q '"connected":2'; do
        kill -0 $newcomer || break; sleep 0.5
      done
      kill $newcomer; wait $newcomer; echo "newcomer ended with $?"
      minichain lab kill node-1
      timeout 60 minichain start --join 127.0.0.1:9092; echo "start ended with $?"
      minichain submit 'not posted' --wait; echo "submit ended with $?"
      minichain submit 'posted' --wait --node node-2
      minichain search posted --node node-2
      kill -INT $cluster; wait $cluster`;
      const text = await runIsolated(script, temporaryDirectory());
      expect(text).toContain('node-1 and node-2 are running. Reach one with `--node node-1`.');
      expect(text).toMatch(/HTTP_PORT=8094 .* minichain start --join 127\.0\.0\.1:9091\/.*coins-true/);
      expect(text).toContain('newcomer ended with 0');
      expect(text).toMatch(/needs port 8091 .*\n.*\n.*HTTP_PORT=8094 .*:9092\/.*coins-true.*\nstart ended with 1/);
      expect(text).toContain('check --url\nnode-2 is running. Reach it with `--node node-2`.\nTo start node-1 again:');
      expect(text.match(/submit ended with 3/g)).toHaveLength(2);
      expect(text).toContain('node-2 has no peers');
      expect(text).not.toContain('not posted');
    },
    120_000,
  );
});
