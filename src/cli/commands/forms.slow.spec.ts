import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { run } from '../../../test/support/cli-rig.js';
import { linux } from '../../../test/support/programs.js';
import { publicKeyLine } from '../../consensus/ssh-signature.js';
import { startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { armourOf, keyFileOf, testKey } from '../../../test/support/signing.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { MEMBER_VOTES } from '../../node/base/log/member-files.js';

const TEXT = 'It\u2019s M\u00fcller';

let rest: RestApp;
let url: string;
let id: string;
let signedId: string;
let block: string;
let directory: string;

beforeAll(async () => {
  rest = await startRestApp({ MINICHAIN_BLOCKCHAIN_DIFFICULTY: '2' });
  url = `http://127.0.0.1:${rest.port}`;
  const { genesis } = (await rest.get('/network')).json;
  id = (await rest.post('/blocks', { data: TEXT })).json.id;
  signedId = (await rest.post('/blocks', { data: 'signed', signature: armourOf('signed', genesis) })).json.id;
  await rest.post('/mine', { blocks: 3 });
  block = (await rest.get('/blocks/1')).json.hash;
});
afterAll(() => rest.close());
beforeEach(() => {
  directory = temporaryDirectory();
});

function file(name: string, content: string | Buffer): string {
  writeFileSync(join(directory, name), content, { mode: 0o600 });
  return join(directory, name);
}

async function proof(...more: string[]): Promise<string> {
  const path = join(directory, 'proof');
  expect(await run(['proof', id, '--url', url, '--out', path, ...more])).toMatchObject({ code: 0 });
  return path;
}

describe('pasted ids', () => {
  it.each<[string, (hash: string) => string]>([
    ['in capitals, in quotes', (hash) => `"${hash.toUpperCase()}"`],
    ['wrapped by a chat program', (hash) => `${hash.slice(0, 40)}\n${hash.slice(40)} `],
    ['as tables shorten it', (hash) => `${hash.slice(0, 8)}…${hash.slice(-4)}`],
    ['inside the URL of its page', (hash) => `http://localhost:8091/#/entry/${hash}`],
  ])('finds an id %s with tx, proof, export, block and search', async (_, pasted) => {
    for (const [command, hash] of [
      ['tx', id],
      ['proof', id],
      ['export', signedId],
      ['block', block],
      ['search', id],
      ['search', block],
    ] as const) {
      const out = command === 'export' ? ['--out', directory] : [];
      const result = await run([command, pasted(hash), '--url', url, '--json', ...out]);
      expect([command, result.code, result.err]).toEqual([command, 0, '']);
      expect(result.out).toContain(hash);
    }
    expect(readdirSync(directory)).toHaveLength(3);
  });

  it.each(['#1', 'block 1', '0001', 'http://localhost:8091/#/block/1'])(
    'finds a height written as %s',
    async (height) => {
      const { out } = await run(['block', height, '--url', url, '--json']);
      expect(JSON.parse(out)).toMatchObject({ hash: block });
    },
  );

  it('reads zeros as a height, and warns that hashes begin with zeros too', async () => {
    const app = await startRestApp({ MINICHAIN_BLOCKCHAIN_DIFFICULTY: '4' });
    onTestFinished(() => app.close());
    const find = async (digits: string) => {
      const { out, err } = await run(['block', digits, '--url', `http://127.0.0.1:${app.port}`, '--json']);
      return [JSON.parse(out).index, err];
    };
    await app.post('/mine', { blocks: 1 });
    expect(await find('0000')).toEqual([0, expect.stringMatching(/this is block 0; the hash 0000\w+…\w+ begins with/)]);
    await app.post('/mine', { blocks: 1 });
    expect(await find('0000')).toEqual([0, expect.stringMatching(/warning: 0000 is read as height 0.*more digits/)]);
    expect(await find('0002')).toEqual([2, expect.stringContaining('0002 is read as height 2')]);
    expect(await find('0')).toEqual([0, '']);
    expect(await find('02')).toEqual([2, '']);
  });

  it.each(["it's", 'mu\u0308ller', ' IT\u2019S\u00a0M\u00fcller '])('finds a text written as %j', async (text) => {
    expect((await run(['search', text, '--url', url])).out).toContain(id);
  });

  it('accepts numeric options in the format of our tables', async () => {
    expect(await run(['chain', '--limit', '1,000', '--url', url])).toMatchObject({ code: 0 });
    expect(await run(['chain', '--limit', '1.000', '--url', url])).toMatchObject({ code: 2 });
  });

  it('rejects a partial hash for an option that needs a full one', async () => {
    const { genesis } = (await rest.get('/network')).json;
    const key = file('key', keyFileOf(testKey('alice')));
    const signed = await run(['sign', 'x', '--key', key, '--genesis', `0x${genesis.toUpperCase()}`]);
    expect(signed).toMatchObject({ code: 0, out: armourOf('x', genesis) });
    expect(await run(['sign', 'x', '--key', key, '--genesis', genesis.slice(0, 9)])).toMatchObject({
      code: 2,
      err: `minichain: --genesis must be a block hash with all its 64 hex digits, got "${genesis.slice(0, 9)}"\n`,
    });
  });
});

describe('pasted node addresses', () => {
  it.each<(address: string) => string>([
    (address) => `${address}/#/block/5`,
    (address) => `${address}/?present#/`,
    (address) => ` ${address}/ \n`,
    (address) => `"${address}"`,
    (address) => `<${address}>`,
    (address) => address.slice('http://'.length),
  ])('accepts %s', async (pasted) => {
    const env = { MINICHAIN_URL: pasted(url) };
    expect(await run(['status'], { env })).toMatchObject({ code: 0, err: '' });
  });

  it.each([
    ['8091', '8091 is a port without a host: write localhost:8091'],
    ['http://:8091', '8091 is a port without a host: write localhost:8091'],
    ['http://localhost:8091\u200b', 'got "http://localhost:8091\\u200b"'],
    ['http://localhost:8091?token=x', "a node's address looks like http://127.0.0.1:8091, got "],
  ])('rejects %j', async (address, reason) => {
    const { code, err } = await run(['status'], { env: { MINICHAIN_URL: address } });
    expect([code, err]).toEqual([2, expect.stringMatching(/^minichain: [^\n]+\n$/)]);
    expect(err).toContain(reason);
  });

  it('rejects a lower-case variable, because ignoring it would select another node', async () => {
    expect(await run(['status'], { env: { minichain_url: url } })).toEqual({
      code: 2,
      out: '',
      err: 'minichain: minichain_url has no effect: write MINICHAIN_URL\n',
    });
  });
});

describe('standard input', () => {
  it('can supply the proof, the headers or the data', async () => {
    const path = await proof('--format', 'merkleblock');
    const headers = (await rest.get('/headers?from=0')).text;
    const { text: bytes } = await rest.get(`/transactions/${id}?format=hex`);
    const raw = Buffer.from(bytes.trim(), 'hex');
    for (const [args, stdin] of [
      [['-', '--headers', url], readFileSync(path)],
      [[path, '--headers', '-'], headers],
      [[path, '--headers', url, '--data', '-'], raw],
    ] as const) {
      expect(await run(['verify', ...args], { stdin })).toMatchObject({ code: 0, err: '' });
    }
  });

  it('can supply only one input', async () => {
    const path = await proof('--format', 'merkleblock');
    const twice = await run(['verify', '-', '--headers', '-'], { stdin: readFileSync(path) });
    expect(twice).toMatchObject({ code: 2, err: expect.stringContaining('put the headers into a file') });
    const before = rest.node.mempool.size;
    const signed = await run(['submit', '-', '--signature', '-', '--url', url], { stdin: 'x' });
    expect(signed).toMatchObject({ code: 2, err: expect.stringContaining('put the signature into a file') });
    expect(rest.node.mempool.size).toBe(before);
  });

  it.each([
    ['certs', '--nodes', 'a'],
    ['export', 'ab'],
  ])('is not accepted as the output directory of %s', async (...args) => {
    const { code, err } = await run([...args, '--out', '-']);
    expect([code, err]).toEqual([2, expect.stringContaining("is '-': several files are written: name a directory")]);
  });

  it('is not accepted as the key', async () => {
    expect(await run(['submit', 'x', '--key', '-', '--url', url])).toMatchObject({
      code: 2,
      err: 'minichain: the key cannot be read from -: name its file, which can be /dev/stdin\n',
    });
  });
});

describe('key files saved by editors', () => {
  const [text, pub] = [keyFileOf(testKey('alice')), `${publicKeyLine(testKey('alice').publicKey)} alice\n`];

  it.each<[string, string | Buffer]>([
    ['with a byte order mark', `\ufeff${text}`],
    ['in UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['with Windows line breaks', text.replaceAll('\n', '\r\n')],
    ['indented, after an empty line', `\n${text.replace(/^/gm, '  ')}`],
  ])('signs with a key %s', async (_, content) => {
    const { genesis } = (await rest.get('/network')).json;
    const signed = await run(['sign', 'x', '--key', file('key', content), '--genesis', genesis]);
    expect(signed).toEqual({ code: 0, out: armourOf('x', genesis), err: '' });
  });

  it('refuses to sign a text that could pass as a witness statement', async () => {
    const text = `minichain witness: block 1 is ${'ab'.repeat(32)}. I checked it and all blocks before it. I sign no other block 1.`;
    const key = file('key', keyFileOf(testKey('alice')));
    for (const command of ['sign', 'submit']) {
      const { code, out, err } = await run([command, text, '--key', key, '--url', url]);
      expect([code, out, err]).toEqual([2, '', expect.stringContaining('`minichain witness` does that')]);
    }
    expect((await rest.get('/mempool')).text).not.toContain('minichain witness');
  });

  it.each<[string, string | Buffer, string]>([
    ['a public key in UTF-16', Buffer.from(`\ufeff${pub}`, 'utf16le'), 'save it as plain text'],
    ['a PuTTY key', 'PuTTY-User-Key-File-3: ssh-ed25519\r\n', 'export it from PuTTYgen'],
  ])('rejects %s', async (_, content, hint) => {
    const { code, err } = await run(['sign', 'x', '--key', file('key', content), '--genesis', 'ab'.repeat(32)]);
    expect([code, err]).toEqual([1, expect.stringContaining(hint)]);
  });
});

describe('verify', () => {
  it("accepts the entry's text as its data", async () => {
    const path = await proof();
    expect(await run(['verify', path, '--data', file('text', TEXT)])).toMatchObject({ code: 0, err: '' });
    const other = await run(['verify', path, '--data', file('text', `${TEXT}.`)]);
    expect(other).toMatchObject({ code: 1, err: expect.stringContaining('use the original, unchanged file') });
    const saved = await run(['verify', path, '--data', file('text', `\ufeff${TEXT}\r\n`)]);
    expect(saved).toMatchObject({ code: 1, err: expect.stringContaining('only in line breaks or a byte order mark') });
  });

  it.each(['json', 'merkleblock', 'ots'])(
    'reports that the headers end too early for the format %s',
    async (format) => {
      const path = await proof('--format', format);
      const headers = file('headers.json', (await rest.get('/headers?from=0&limit=1')).text);
      const { code, err } = await run(['verify', path, '--headers', headers]);
      expect([code, err]).toEqual([1, expect.stringMatching(/check "block" failed: [^\n]*newer headers[^\n]*\n$/)]);
    },
  );
});

describe('files saved by mistake instead of a proof', () => {
  it.each([
    ['an error response', `/transactions/${'ab'.repeat(32)}/proof`, 'an error response from a node: no entry abab'],
    ['headers', '/headers?from=0', 'this JSON is not a proof: `minichain proof`'],
  ])('recognises %s', async (_, path, reason) => {
    const saved = file('saved.json', (await rest.get(path)).text);
    const { code, err } = await run(['verify', saved]);
    expect([code, err]).toEqual([1, expect.stringContaining(reason)]);
  });

  it('recognises an error response saved instead of headers', async () => {
    const saved = file('saved.json', (await rest.get('/headers?from=x')).text);
    const { err } = await run(['verify', await proof('--format', 'merkleblock'), '--headers', saved]);
    expect(err).toContain('an error response from a node: from: expected a whole number');
  });
});

describe('stamp', () => {
  async function expectNothingPublished(args: readonly string[], name: string): Promise<void> {
    const before = rest.node.mempool.size;
    const { code, err } = await run(['stamp', ...args, '--url', url, '--timeout', '1']);
    expect([code, err]).toEqual([1, expect.stringMatching(/^minichain: cannot write [^\n]+\n$/)]);
    expect(err).toContain(name);
    expect([rest.node.mempool.size, existsSync(join(directory, 'none'))]).toEqual([before, false]);
  }

  it('publishes nothing if the proof would go into a missing directory', async () => {
    await expectNothingPublished([file('a', 'a'), '--out', join(directory, 'none/a.ots')], 'none/a.ots');
  });

  it.skipIf(linux.isMissing)(
    `publishes nothing for a file in /proc, where not even root can write${linux.note}`,
    async () => {
      await expectNothingPublished(['/proc/version'], '/proc/version.minichain.ots');
    },
  );
});

describe('existing files', () => {
  it('export keeps a different file, unless --out is given', async () => {
    const before = process.cwd();
    process.chdir(directory);
    onTestFinished(() => process.chdir(before));
    const text = file(`${signedId}.txt`, 'my notes');
    expect(await run(['export', signedId, '--url', url])).toMatchObject({ code: 0 });
    expect([text, `${text}.old1`].map((path) => readFileSync(path, 'utf8'))).toEqual(['signed', 'my notes']);
    await run(['export', signedId, '--url', url]);
    await run(['export', signedId, '--url', url, '--as', 'alice', '--out', '.']);
    expect(readdirSync(directory)).toHaveLength(4);
  });

  it('member key keeps the vote record of a key that is missing', async () => {
    const votes = file(MEMBER_VOTES, '{"height":7}');
    expect(await run(['member', 'key', 'a', '--folder', directory])).toMatchObject({ code: 0 });
    expect(readFileSync(`${votes}.old1`, 'utf8')).toBe('{"height":7}');
  });
});
