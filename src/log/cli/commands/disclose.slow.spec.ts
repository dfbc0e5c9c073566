import { existsSync, readFileSync, statSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { HASH, ID, STATUS, run, serve } from '../../../../test/support/cli-rig.js';
import { AUTHOR, LINES, TEXTS, entryOf, lineOf, privateCase } from '../../../../test/support/disclosure.js';
import { DisclosureReader } from '../../common/records/disclosure.js';

const FULL = `${LINES.join('\n')}\n`;
const WINDOWS = `\uFEFF${FULL.replaceAll('\n', '\r\n')}`;
const PARTNER = `SHA256:${'b'.repeat(43)}`;

describe('disclose', () => {
  it("prints only the history's lines, once each and in its order", async () => {
    const { zip, folder, save } = privateCase();
    expect(await run(['disclose', zip, '--private', folder, '--private', save(FULL)])).toMatchObject({
      code: 0,
      out: FULL,
    });
    expect((await run(['disclose', zip, '--private', save(WINDOWS)])).out).toBe(FULL);
  });

  it('finds every record among thousands, where hashes share buckets', async () => {
    const lines = Array.from({ length: 4_000 }, (_, at) => lineOf(String(at)));
    const { zip, save } = privateCase(lines.map((line) => entryOf(line)));
    const stored = `${lines.join('\n')}\n`;
    expect((await run(['disclose', zip, '--private', save(stored)])).out).toBe(stored);
  });

  it('leaves out a line whose erasure has begun, and says so', async () => {
    const { zip, save } = privateCase();
    const { out, err } = await run(['disclose', zip, '--private', save(` ${FULL.slice(1)}`)]);
    expect(out).toBe(`${LINES.slice(1).join('\n')}\n`);
    expect(err).toContain('2 disclosed, 1 not found');
  });

  it('writes a file for its owner only, and never replaces one', async () => {
    const { zip, folder } = privateCase();
    const argv = ['disclose', zip, '--private', folder, '--out', `${zip}.jsonl`];
    expect([(await run(argv)).code, (await run(argv)).code]).toEqual([0, 2]);
    expect(readFileSync(`${zip}.jsonl`, 'utf8')).toBe(FULL);
    expect(statSync(`${zip}.jsonl`).mode & 0o777).toBe(0o600);
  });

  it.each([
    ['0 disclosed', 'k', PARTNER],
    ['no private records', 'k', null],
    ['another key or author', 'other', AUTHOR],
  ])('gives nothing for a copied entry: %s', async (reason, key, author) => {
    const { zip, folder } = privateCase([entryOf(LINES[0]!, key)], author);
    const { code, err } = await run(['disclose', zip, '--private', folder, '--out', `${zip}.jsonl`]);
    expect([code, existsSync(`${zip}.jsonl`)]).toEqual([1, false]);
    expect(err).toContain(reason);
  });
});

describe('verify --private', () => {
  function verify(content: string | Buffer, flags: string[] = [], given = privateCase()): ReturnType<typeof run> {
    return run(['verify', given.zip, '--fingerprint', given.fingerprint, '--private', given.save(content), ...flags]);
  }

  it.each(
    Object.entries({
      'no last line feed': FULL.trimEnd(),
      'CR endings': FULL.replaceAll('\n', '\r'),
      'concatenated Windows files': LINES.map((line) => `\uFEFF${line}\r\n`).join(''),
      'UTF-16': Buffer.from(WINDOWS, 'utf16le'),
      'big-endian UTF-16': Buffer.from(WINDOWS, 'utf16le').swap16(),
    }),
  )('accepts %s, in chunks of any size', async (_, content) => {
    const { code, out } = await verify(content);
    expect(code).toBe(0);
    expect(out).toContain('3 private records: 3 disclosed and unchanged, none left out.');
    const texts: string[] = [];
    const reader = new DisclosureReader('file', ({ text }) => texts.push(text) > 0);
    for (const byte of Buffer.from(content)) reader.push(Uint8Array.of(byte));
    reader.end();
    expect(texts.slice(-3)).toEqual(TEXTS);
  });

  it('exits with 6 for a partial disclosure', async () => {
    const { code, out } = await verify(`${LINES[0]}\n`, ['--json']);
    expect(code).toBe(6);
    expect(JSON.parse(out)).toMatchObject({
      holds: false,
      private: { complete: false, records: 3, disclosed: 1, missing: { [AUTHOR]: 2 } },
    });
    expect(await verify('')).toMatchObject({
      code: 6,
      out: expect.stringMatching(/^The disclosure is partial/) as string,
    });
  });

  it.each([
    [/line 3 of .* was changed/, WINDOWS.replace('signed out', 'stayed')],
    [/line 4 of .* not a record of this history/, FULL + lineOf('foreign')],
    [/line 1 of .* not a private record/, FULL.replace(',"key"', ', "key"')],
    [/not valid UTF-8.*disclose --out/, Buffer.from(FULL, 'latin1')],
  ])('fails with %s', async (reason, content) => {
    const { code, err } = await verify(content);
    expect(code).toBe(1);
    expect(err).toMatch(reason);
  });

  it("rejects a line for a partner's copy of its entry", async () => {
    expect((await verify(FULL, [], privateCase(undefined, PARTNER))).code).toBe(1);
  });

  it('is optional for a history, and refused for other proofs', async () => {
    const { zip, fingerprint, save } = privateCase();
    const { code, out } = await run(['verify', zip, '--fingerprint', fingerprint]);
    expect(code).toBe(0);
    expect(out).toContain('3 private records, but no disclosure was given');
    expect((await run(['verify', save(FULL), '--private', save(FULL)])).code).toBe(2);
  });
});

describe('history', () => {
  const data = entryOf(LINES[0]!);
  async function history(rows: object[], ...flags: string[]): ReturnType<typeof run> {
    const fixed = { height: 1, index: 1, time: 1, id: ID, block: HASH, final: true, cursor: 'c', author: AUTHOR, data };
    const url = await serve({
      'GET /status': () => ({ body: STATUS }),
      'GET /history?key=k&limit=1000': () => ({
        body: {
          entries: rows.map((row) => ({ ...fixed, ...row })),
          next: null,
          cursor: 'c',
          indexedHeight: 9,
          height: 9,
        },
      }),
    });
    return run(['history', 'k', '--url', url, '--join', ...flags]);
  }

  it('labels only signed entries of the exact form, and only for people', async () => {
    const wrapped = JSON.stringify({ key: 'k', run: 'r', seq: 1, line: data });
    const { out } = await history([{}, { author: null }, { data: `${data} ` }, { data: wrapped }]);
    expect(out.match(/.*private record/g)).toEqual([expect.stringContaining(AUTHOR)]);
    expect(JSON.parse((await history([{}], '--json')).out)).toMatchObject({ data });
  });

  it("reads the owner's texts, and leaves blocks that came after the scan to the next run", async () => {
    const rows = [{}, { author: PARTNER }, { height: STATUS.height + 1 }];
    const { out, err } = await history(rows, '--json', '--private', privateCase().folder);
    expect(JSON.parse(`[${out.trim().replaceAll('\n', ',')}]`)).toMatchObject([{ data: TEXTS[0] }, { data }]);
    expect(err).toMatch(/not found .*: 1\./);
  });
});
