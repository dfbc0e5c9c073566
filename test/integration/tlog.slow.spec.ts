import { execFileSync, spawnSync } from 'node:child_process';
import { generateKeyPairSync, sign } from 'node:crypto';
import { cpSync, existsSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { MinichainClient, openOutbox, verifyTlogProof } from '../../src/client/client.js';
import { encodeVarint } from '../../src/consensus/codec.js';
import { appendHashes, leafHashes, pathOf, rootOfPath, treeRoot } from '../../src/log/consensus/proofs/log/log-tree.js';
import { run } from '../support/cli-rig.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { freePort } from '../support/free-port.js';
import { fencesOf } from '../support/manual.js';
import { needOf } from '../support/programs.js';
import { removableDirectory } from '../support/removable-directory.js';
import { tilesInMemory } from '../support/tlog.js';
import { waitFor } from '../support/wait.js';

const directory = removableDirectory();
const at = (name: string): string => join(directory.path, name);
const LIST = at('members/members.txt');
const tools = needOf('go', 'curl', 'jq', 'python3-cryptography');
let cluster: ClusterProcess;
let client: MinichainClient;
/** The origin, the quorum and the keys, as command-line arguments for the examples. */
let policy: string[];

beforeAll(async () => {
  cluster = await ClusterProcess.start(directory.path, { options: ['--members'] });
  client = new MinichainClient(cluster.url(1));
  const { network, genesis } = await client.network();
  const { members } = await client.members();
  policy = [`minichain/${network}/${genesis}`, '2', ...members.map(({ verifierKey }) => verifierKey)];
});
afterAll(async () => {
  await cluster.stop();
  directory.remove();
});

const command = (...args: string[]): ReturnType<typeof run> => run(args, { env: { MINICHAIN_URL: cluster.url(1) } });
const output = (program: string, args: string[], input = ''): string =>
  execFileSync(program, args, { input, encoding: 'utf8', stdio: 'pipe' });
const log = (path: string, n = 1): Promise<Response> => fetch(`${cluster.url(n)}/log/${path}`);

async function stamp(name: string): Promise<string> {
  writeFileSync(at(name), `the content of ${name}`);
  expect(await command('stamp', at(name))).toMatchObject({
    code: 0,
    out: expect.stringContaining('.tlog-proof: final'),
  });
  return at(name);
}

/** Posts `count` entries, and waits until all nodes serve the same checkpoint, which covers them. */
async function post(count: number): Promise<void> {
  const { ids } = await client.submitAll(Array.from({ length: count }, (_, n) => `entry ${n}`));
  await client.tlogProof(ids.at(-1)!, { timeoutMs: 60_000 });
  await waitFor('all nodes serve the same checkpoint', async () => {
    const notes = await Promise.all([1, 2, 3].map(async (n) => (await log('checkpoint', n)).text()));
    return new Set(notes.map((note) => note.split('\n\n')[0])).size === 1;
  });
}

it('stamp writes a proof next to the file, verify finds it, and a changed file neither verifies nor overwrites the proof', async () => {
  const file = await stamp('contract.pdf');
  for (const given of [file, `${file}.tlog-proof`]) {
    const { out } = await command('verify', given, '--members', LIST);
    expect(out).toMatch(/contract\.pdf"? existed by .* UTC\. .* signed this\. It is wrong only if two of them lied/s);
    expect((await command('verify', given)).err).toContain('--members members.txt');
  }
  writeFileSync(file, 'changed');
  const refused = await command('verify', file, '--members', LIST, '--json');
  expect([refused.code, JSON.parse(refused.out)]).toMatchObject([1, { holds: false, check: 'data' }]);
  rmSync(`${file}.${(await client.network()).network}.ots`);
  expect((await command('stamp', file)).err).toContain(
    '.tlog-proof is not a proof of the current version of this file',
  );
  await command('stamp', file, '--force');
  expect((await command('verify', file, '--members', LIST)).code).toBe(0);
});

it('stamp keeps a valid proof, and sets aside one that no longer verifies', async () => {
  const file = await stamp('invoice.pdf');
  const path = `${file}.tlog-proof`;
  const proof = readFileSync(path, 'utf8');
  const { id } = verifyTlogProof(proof, readFileSync(LIST), { file: readFileSync(file) });
  rmSync(`${file}.${(await client.network()).network}.ots`);
  utimesSync(file, 1, 1);
  expect(JSON.parse((await command('stamp', file, '--json')).out)).toMatchObject({ id, tlog: path });
  expect([readFileSync(path, 'utf8'), existsSync(`${path}.old1`)]).toEqual([proof, false]);

  const withOneSignature = proof.replace(/(^— .*\n)[^]*/m, '$1');
  for (const [index, dead] of [withOneSignature, proof.slice(0, 100)].entries()) {
    writeFileSync(path, dead);
    const { code, err } = await command('stamp', file);
    expect([code, err]).toEqual([0, expect.stringMatching(/did not verify.*kept as/s)]);
    expect(readFileSync(`${path}.old${index + 1}`, 'utf8')).toBe(dead);
    expect(verifyTlogProof(readFileSync(path), readFileSync(LIST), { file: readFileSync(file) })).toMatchObject({
      id,
      grade: 'full',
    });
  }
});

it('an outbox and minichain proof save the tlog proof along with the JSON proof', async () => {
  const outbox = await openOutbox(client, at('outbox'));
  const id = await outbox.add('pump 3 started');
  await waitFor('the entry has its receipt', () => outbox.waiting === 0);
  await outbox.close();
  writeFileSync(at('entry.tlog-proof'), 'an earlier proof');
  await command('proof', id, '--out', at('entry.proof.json'));
  expect(readFileSync(at('entry.tlog-proof.old1'), 'utf8')).toBe('an earlier proof');
  const files = [`outbox/proofs/${id}.tlog-proof`, 'entry.tlog-proof'].map((name) => readFileSync(at(name)));
  const printed = Buffer.from((await command('proof', id, '--format', 'tlog')).out, 'latin1');
  for (const proof of [...files, printed]) expect(verifyTlogProof(proof, readFileSync(LIST, 'utf8')).id).toBe(id);
});

it('the entry tiles contain every byte of the chain', async () => {
  await post(300);
  const size = Number((await (await log('checkpoint')).text()).split('\n')[1]);
  const tiles = await Promise.all(['000', `001.p/${size - 256}`].map((name) => log(`tile/entries/${name}`)));
  expect(tiles[0]!.headers.get('cache-control')).toContain('immutable');
  let rest = Buffer.concat(await Promise.all(tiles.map((tile) => tile.bytes())));
  let height = 0;
  for (const entries: Buffer[] = []; rest.length > 0; rest = rest.subarray(2 + rest.readUInt16BE())) {
    const leaf = rest.subarray(2, 2 + rest.readUInt16BE());
    if (leaf[0] !== 0) entries.push(leaf);
    else {
      const parts = [leaf.subarray(77), encodeVarint(entries.length + 1), leaf.subarray(0, 77), ...entries.splice(0)];
      expect(Buffer.concat(parts).equals(await client.blockBytes(height++))).toBe(true);
    }
  }
  expect(height).toBeGreaterThan(1);
});

it.each(['0/099', '1/000', '0/000.p/0', '0/000.p/256', '0/x000/000', '0/0', 'entries/x001/000', '64/000', ''])(
  'the tile "%s" returns 404 without a caching header',
  async (path) => {
    const { status, headers } = await log(`tile/${path}`);
    expect([status, headers.get('cache-control')]).toEqual([404, null]);
  },
);

describe.skipIf(tools.isMissing)(`programs in other languages${tools.note}`, () => {
  function built(source: string): string {
    const env = { GO111MODULE: 'off', GOPATH: '/usr/share/gocode', GOCACHE: at('go') };
    execFileSync('go', ['build', '-o', at('program'), source], { env: { ...process.env, ...env } });
    return at('program');
  }

  it("Go's checksum database and minichain accept each other's inclusion paths", () => {
    const leaf = (index: number): Buffer => Buffer.from(`leaf ${index}`);
    const tiles = tilesInMemory();
    const sizes = [1, 2, 3, 7, 255, 256, 257, 511, 512, 768, 1_000, 65_535, 65_536, 65_537, 70_000];
    sizes.forEach((size, step) => {
      const old = sizes[step - 1] ?? 0;
      appendHashes(tiles, old, leafHashes(Array.from({ length: size - old }, (_, n) => leaf(old + n))));
    });
    const ours = sizes.flatMap((size) =>
      [0, size >> 1, Math.floor(size * 0.99), size - 1].map((index) => {
        const hashes = [treeRoot(tiles, size), ...pathOf(tiles, index, size)];
        return [size, index, ...hashes.map((hash) => hash.toString('base64'))].join(' ');
      }),
    );
    const theirs = output(built('test/support/tlog-vectors.go'), [], ours.join('\n')).trimEnd().split('\n');
    expect(theirs).toEqual(ours);
    for (const [size, index, ...hashes] of theirs.map((line) => line.split(' '))) {
      const [root, ...path] = hashes.map((hash) => Buffer.from(hash, 'base64'));
      expect(rootOfPath(leaf(Number(index)), Number(index), Number(size), path)).toEqual(root);
    }
  });

  it('a monitor in Go follows three nodes, and sees one log that only grows', async () => {
    const monitor = built('examples/tlog/monitor.go');
    for (const from of [/^grown from 0 to/, /^grown from [1-9]/]) {
      await post(400);
      const seen = [1, 2, 3].map((n) => output(monitor, [`${cluster.url(n)}/log`, at(`kept-${n}`), ...policy]));
      expect([...new Set(seen)]).toEqual([expect.stringMatching(from)]);
    }
    expect(() => output(monitor, [`${cluster.url(1)}/log`, at('kept-1'), ...policy.with(1, '4')])).toThrow('too few');
  });

  it('the monitor runs with the commands in the README of the examples', async () => {
    await post(1);
    const cwd = at('tlog');
    cpSync('examples/tlog', cwd, { recursive: true });
    // The system's copy of the module takes the place of a download.
    execFileSync('go', ['mod', 'edit', '-replace=golang.org/x/mod=/usr/share/gocode/src/golang.org/x/mod'], { cwd });
    const { text } = fencesOf('examples/README.md').find((fence) => fence.text.startsWith('go build'))!;
    const env = { ...process.env, GOPROXY: 'off', GOCACHE: at('go'), GOPATH: at('gopath') };
    const script = text.replaceAll('http://localhost:8091', cluster.url(1));
    expect(execFileSync('sh', ['-ec', script], { cwd, env, encoding: 'utf8' })).toMatch(/^grown from 0 to/);
  });

  it("the monitor's exit code tells an unreachable log from a rewritten one", async () => {
    await post(1);
    const monitor = built('examples/tlog/monitor.go');
    // With a quorum of one, an additional key can sign the checkpoint of a conflicting log.
    const { publicKey, privateKey } = generateKeyPairSync('ed25519');
    const key = Buffer.concat([Buffer.of(4), publicKey.export({ type: 'spki', format: 'der' }).subarray(-32)]);
    const trusted = [...policy.with(1, '1'), `other+00000000+${key.toString('base64')}`];
    const conflicting = (size: number): string => {
      const text = `${policy[0]}\n${size}\n${Buffer.alloc(32).toString('base64')}\n`;
      const signature = sign(null, Buffer.from(`cosignature/v1\ntime 0\n${text}`), privateKey);
      return `${text}\n— other ${Buffer.concat([Buffer.alloc(12), signature]).toString('base64')}\n`;
    };
    const url = `${cluster.url(1)}/log`;
    for (const [code, message, from, saved, args] of [
      [1, 'too few', url, '', policy.with(1, '4')],
      [2, 'usage', url, '', []],
      [2, 'not a verifierKey', url, '', [...policy, 'acme']],
      [2, 'no valid checkpoint', url, 'corrupt', policy],
      [3, 'unreachable', `http://127.0.0.1:${await freePort()}/log`, conflicting(1), trusted],
      [3, '404', `${url}/other`, conflicting(1), trusted],
      [4, `rewritten; its checkpoint is now:\n${policy[0]}\n`, url, conflicting(1), trusted],
      [5, 'shorter', url, conflicting(1e9), trusted],
    ] as const) {
      writeFileSync(at('state'), saved);
      const { status, stderr } = spawnSync(monitor, [from, at('state'), ...args], { encoding: 'utf8' });
      expect([status, stderr, readFileSync(at('state'), 'utf8')]).toEqual([
        code,
        expect.stringContaining(message),
        saved,
      ]);
    }
  });

  it('the Python example verifies a proof written by stamp', async () => {
    const file = await stamp('offer.pdf');
    const check = (): string => output('/usr/bin/python3', ['examples/tlog/verify.py', file, ...policy]);
    expect(check()).toContain('offer.pdf existed by');
    writeFileSync(file, 'changed');
    expect(check).toThrow('another file');
  });
});
