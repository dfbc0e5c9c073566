import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { loadChain } from '../../src/node/core/chain/loading/load-chain.js';
import { createLogger } from '../../src/node/base/common/logging/logger.js';
import { paramsOf } from '../../src/node/base/config/consensus-params.js';
import { parseConfig } from '../../src/node/base/config/load-config.js';
import { openDatabase } from '../../src/node/base/storage/database.js';
import { LAUNCHER } from '../support/launcher.js';
import { temporaryDirectory } from '../support/temp-dir.js';

/** Commands often work on the data of a node that was started in another directory, for example by a service. */
describe('choice of the data directory for a command', () => {
  let root: string;

  beforeEach(() => {
    root = temporaryDirectory();
    for (const name of ['home', 'checkout/config', 'etc']) mkdirSync(join(root, name), { recursive: true });
    for (const name of ['checkout/config/node1.toml', 'etc/node.toml']) {
      writeFileSync(join(root, name), '[node]\nnode_id = "node-1"\ndata_dir = "data/node1"\n');
    }
    writeFileSync(join(root, 'etc/memory.toml'), '[node]\nnode_id = "node-1"\ndata_dir = ":memory:"\n');
  });

  const run = (cwd: string, ...args: string[]): Promise<{ code: number; out: string; err: string }> =>
    new Promise((done) => {
      const options = { cwd: join(root, cwd), env: { PATH: process.env['PATH'] } };
      execFile(process.execPath, [LAUNCHER, ...args], options, (error, out, err) =>
        done({ code: error === null ? 0 : Number(error.code), out, err }),
      );
    });
  /** Creates a backup of a chain that has only the genesis block, and returns its path. */
  const backUp = async (): Promise<string> => {
    const { logger } = createLogger({ logLevel: 'silent', logFormat: 'json' });
    const database = openDatabase(join(root, 'checkout/data/node1'), logger);
    loadChain(database, paramsOf(parseConfig({ hostName: 'n' })), 0);
    database.close();
    const { code, out, err } = await run('checkout', 'backup', '../a.backup', '--config', 'config/node1.toml');
    expect([code, err]).toEqual([0, '']);
    expect(out).toContain(`Backed up ${join(root, 'checkout/data/node1')} to ../a.backup`);
    return join(root, 'a.backup');
  };

  it('resolves a relative data_dir against the working directory if that also contains the configuration', async () => {
    const file = await backUp();
    mkdirSync(join(root, 'second/config'), { recursive: true });
    writeFileSync(join(root, 'second/config/node1.toml'), '[node]\ndata_dir = "data/node1"\nnode_id = "node-1"\n');
    const { code, out } = await run('second', 'restore', file, '--config', 'config/node1.toml', '--json');
    expect([code, JSON.parse(out)]).toMatchObject([0, { dataDir: join(root, 'second/data/node1'), height: 0 }]);
  });

  it('does not restore into a new relative directory if the configuration is elsewhere', async () => {
    const file = await backUp();
    const config = join(root, 'etc/node.toml');
    const { code, out, err } = await run('home', 'restore', file, '--config', config);
    expect([code, out]).toEqual([1, '']);
    expect(err).toMatch(/^minichain: data_dir in \S+node\.toml is data\/node1, relative to [^\n]+--data-dir[^\n]+\n$/);
    expect(readdirSync(join(root, 'home'))).toEqual([]);
    const named = await run('home', 'restore', file, '--config', config, '--data-dir', '../srv/node1');
    expect([named.code, named.err]).toEqual([0, '']);
    expect(named.out).toContain(`Restored ${join(root, 'srv/node1')} from`);
    // The data exists below this working directory, so the node must have been started here.
    const known = await run('checkout', 'backup', '../b.backup', '--config', config);
    expect([known.code, known.err]).toEqual([0, '']);
  });

  it("does not need the TLS files, whose paths may also be relative to the node's working directory", async () => {
    const file = await backUp();
    const config = join(root, 'etc/tls.toml');
    const tls = '[network.tls]\nca = "ca.crt"\ncert = "node.crt"\nkey = "node.key"\n';
    writeFileSync(config, `[node]\nnode_id = "node-1"\ndata_dir = "${join(root, 'srv')}"\n${tls}`);
    const { code, out, err } = await run('home', 'restore', file, '--config', config);
    expect([code, err]).toEqual([0, '']);
    expect(out).toContain(`Restored ${join(root, 'srv')} from`);
  });

  it.each([['restore', 'a.backup'], ['backup', 'b.backup'], ['reindex']])(
    '%s does not treat ":memory:" as a directory name',
    async (...args) => {
      const { code, err } = await run('home', ...args, '--config', join(root, 'etc/memory.toml'));
      expect(code).toBe(2);
      expect(err).toMatch(/^minichain: data_dir is ":memory:", [^\n]+--data-dir\n$/);
      expect(readdirSync(join(root, 'home'))).toEqual([]);
    },
  );
});
