// @build page phone
import { chmodSync, chownSync, mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { freePort } from '../support/free-port.js';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';
import { WITHOUT_OVERRIDE } from '../support/without-override.js';

const UID = process.getuid?.() ?? -1;

/** The settings of the container image: listen on all interfaces and log one JSON object per line. */
const IN_CONTAINER = { NODE_HTTP_HOST: '0.0.0.0', NODE_P2P_HOST: '0.0.0.0', NODE_LOG_FORMAT: 'json' };

describe('a node that cannot start exits with a one-line message', () => {
  let directory: ReturnType<typeof removableDirectory>;
  let held: Server | undefined;

  beforeEach(() => {
    directory = removableDirectory();
  });

  afterEach(() => {
    held?.close();
    held = undefined;
    directory.remove();
  });

  /** Starts a node, and returns its exit code and its combined stdout and stderr. */
  const outcome = async (
    settings: Record<string, string>,
    dataDir = join(directory.path, 'data'),
  ): Promise<{ exit: unknown; output: string }> => {
    const all = { ...IN_CONTAINER, ...settings };
    const node = (await NodeProcess.create('node-1', dataDir, all, WITHOUT_OVERRIDE)).spawn();
    try {
      return { exit: await waitFor('the node exits', () => node.exit ?? undefined), output: node.output };
    } finally {
      if (node.exit === null) await node.kill('SIGKILL');
    }
  };
  const path = (name: string): string => join(directory.path, name);
  /** Creates a read-only directory. */
  const readOnlyDirectory = (name: string): string => {
    mkdirSync(path(name));
    chmodSync(path(name), 0o555);
    return path(name);
  };

  it.each(['json', 'pretty'])('if the data directory is not writable (log_format %s)', async (logFormat) => {
    const dataDir = readOnlyDirectory('data');
    expect(await outcome({ NODE_LOG_FORMAT: logFormat }, dataDir)).toEqual({
      exit: 1,
      output: `minichain: data directory ${dataDir} is not writable for uid ${UID}: chown it to that user, or set node.data_dir (MINICHAIN_NODE_DATA_DIR) to another directory\n`,
    });
  });

  it('if the data directory cannot be created', async () => {
    const parent = readOnlyDirectory('volumes');
    const { exit, output } = await outcome({}, join(parent, 'a', 'b'));
    expect(exit).toBe(1);
    expect(output).toMatch(
      new RegExp(
        `^minichain: data directory ${parent}/a/b cannot be created, ${parent} is not writable for uid ${UID}: .*\n$`,
      ),
    );
  });

  it.each(['node.lock', 'node.db'])('if %s belongs to another user', async (name) => {
    mkdirSync(path('data'));
    writeFileSync(path(`data/${name}`), '');
    chmodSync(path(`data/${name}`), 0o444);
    if (UID === 0) chownSync(path(`data/${name}`), 12_345, 12_345);
    const { exit, output } = await outcome({});
    expect(exit).toBe(1);
    expect(output).toMatch(
      new RegExp(`^minichain: database file ${path(`data/${name}`)} is not writable for uid ${UID}: chown.*\n$`),
    );
  });

  it.each([
    ['a file', '', /is not a directory: set node\.data_dir \(MINICHAIN_NODE_DATA_DIR\)/],
    ['below a file', '/a/b', /cannot be created, .* is not a directory: set node\.data_dir/],
  ])('if the data directory is %s', async (_what, below, expected) => {
    writeFileSync(path('file'), '');
    const { exit, output } = await outcome({}, path('file') + below);
    expect(exit).toBe(1);
    expect(output).toMatch(expected);
    expect(output).toMatch(/^minichain: data directory [^\n]*\n$/);
  });

  it('if the file system does not allow creating the data directory', async () => {
    const { exit, output } = await outcome({}, '/proc/minichain/data');
    expect(exit).toBe(1);
    expect(output).toMatch(/^minichain: data directory \/proc\/minichain\/data cannot be created, [^\n]*\n$/);
  });

  it.each([
    ['HTTP_PORT', 'REST'],
    ['P2P_PORT', 'gRPC'],
  ])('if %s is taken', async (key, use) => {
    held = createServer();
    const port = await new Promise<number>((resolve, reject) => {
      held!.once('error', reject).listen(0, '0.0.0.0', () => resolve((held!.address() as { port: number }).port));
    });
    const { exit, output } = await outcome({ [`NODE_${key}`]: String(port) });
    expect(exit).toBe(1);
    expect(output).toMatch(
      new RegExp(`^minichain: port is taken: ${port} \\(${use} of node-1\\); .*\\(MINICHAIN_NODE_${key}\\)\n$`),
    );
  });

  it.each(['HTTP_PORT', 'P2P_PORT'])('if %s is taken only after the first check', async (key) => {
    const port = await freePort();
    // Takes the port at the moment when the check releases it.
    const script = `import { createServer, Server } from 'node:net';
      const { close } = Server.prototype;
      Server.prototype.close = function (done) {
        if (this.address()?.port !== ${port}) return close.call(this, done);
        Server.prototype.close = close;
        return close.call(this, () => createServer((socket) => socket.destroy()).listen(${port}, '0.0.0.0', done).unref());
      };`;
    writeFileSync(path('take-port.mjs'), script);
    const runner = ['env', `NODE_OPTIONS=--import=${pathToFileURL(path('take-port.mjs')).href}`];
    const node = await NodeProcess.create(
      'node-1',
      path('data'),
      { ...IN_CONTAINER, [`NODE_${key}`]: `${port}` },
      runner,
    );
    node.spawn();
    onTestFinished(async () => void (node.exit === null && (await node.kill('SIGKILL'))));
    expect(await waitFor('the node exits', () => node.exit ?? undefined)).toBe(1);
    expect(node.output).toContain(`minichain: port is taken: ${port} (`);
    expect(node.output).not.toContain('    at ');
  });

  it('if the listen address does not belong to this machine', async () => {
    const { exit, output } = await outcome({ NODE_P2P_HOST: '192.0.2.1' });
    expect(exit).toBe(1);
    expect(output).toMatch(
      /^minichain: cannot listen on 192\.0\.2\.1, .* correct node\.p2p_host \(MINICHAIN_NODE_P2P_/,
    );
  });

  it('if an environment variable has an invalid value', async () => {
    expect(await outcome({ BLOCKCHAIN_DIFFICULTY: 'high' })).toEqual({
      exit: 2,
      output: 'minichain: MINICHAIN_BLOCKCHAIN_DIFFICULTY: must be a whole number from 0 to 16, got "high"\n',
    });
  });

  it('if the mTLS files are missing or unreadable', async () => {
    writeFileSync(path('node.key'), 'secret');
    chmodSync(path('node.key'), 0o000);
    const { exit, output } = await outcome({
      NETWORK_TLS_CA: path('ca.crt'),
      NETWORK_TLS_CERT: path('node.crt'),
      NETWORK_TLS_KEY: path('node.key'),
    });
    expect(exit).toBe(2);
    expect(output.trimEnd().split('\n')).toEqual([
      `minichain: MINICHAIN_NETWORK_TLS_CA: "${path('ca.crt')}" does not exist`,
      `minichain: MINICHAIN_NETWORK_TLS_CERT: "${path('node.crt')}" does not exist`,
      `minichain: MINICHAIN_NETWORK_TLS_KEY: "${path('node.key')}" is not readable for uid ${UID}: chown it to that user, or chmod it`,
    ]);
  });
});
