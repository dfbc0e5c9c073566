import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, linkSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deflateSync, gzipSync } from 'node:zlib';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { run } from '../../../../test/support/cli-rig.js';
import { blanked, storedLine, storedName } from '../../../../test/support/stored-lines.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { keysOfCopies } from '../../common/records/envelope.js';
import { hashOfLine, privateEntryText, privateLine, readPrivateLine } from '../../common/records/private-record.js';
import { historyLine } from '../../consensus/history/line.js';
import { ProgressLine } from '../../../cli/kit/output/progress-line.js';
import { eraseLines } from '../private/erase-lines.js';

let folder: string;
beforeEach(() => void (folder = temporaryDirectory()));

const erase = (...args: string[]) => run(['erase', '--private', folder, ...args]);
const hex = (text: string) => Buffer.from(text).toString('hex');
const noise = (seed: number, outputLength: number) =>
  createHash('shake256', { outputLength }).update(`${seed}`).digest();
const listOf = (lines: readonly string[]) => lines.map((line) => `${hashOfLine(line)}\n`).join('');
const linesOf = (file: string) => readFileSync(file, 'utf8').split('\n');
function write(lines: readonly string[], name = storedName(), parent = folder): string {
  writeFileSync(join(parent, name), lines.join('\n'));
  return join(parent, name);
}

it('shows what it would erase, and erases only with --yes', async () => {
  const lines = [storedLine('ü'.repeat(99_000)), storedLine(`ada\x1b[2J ${'ü'.repeat(99_000)}`), storedLine('Ada'), ''];
  const file = write(lines);
  const out = `${hashOfLine(lines[1]!)}\n`;
  const shown = await erase('--containing', 'ada');
  expect(shown).toEqual({ code: 5, out, err: expect.stringMatching(/^Would erase 1 of 3.*app +ada.*--yes/s) });
  expect(shown.err).not.toContain('\x1b');
  expect(linesOf(file)).toEqual(lines);
  expect(await erase('--containing', 'ada', '--yes')).toEqual({
    code: 5,
    out,
    err: expect.stringMatching(/^Erased 1 of 3 records.\n.*another letter case in 1 record.*line 3 of/s),
  });
  expect(linesOf(file)).toEqual(lines.with(1, blanked(lines[1]!)));
  expect((await erase('--containing', 'ada', '--ignore-case', '--yes')).err).toBe('Erased 1 of 2 records.\n');
});

it.each<[string, string | Buffer]>([
  ['Zoë/😀', String.raw`prefix {"a":"Zo\u00EB\/\ud83d\ude00`],
  ['Zoë', JSON.stringify(JSON.stringify(String.raw`{"Zoe\u0308":1}`))],
  ['Zoe\u0308', 'Zoë'],
  ['CORP\\nancy "N"', JSON.stringify(JSON.stringify('CORP\\nancy "N"'))],
  ['zoë+1@example.com', 'GET /?next=zo%25C3%25AB%252B1%2540example.com'],
  ['Zoë Lee', 'name=Zo%C3%AB+Lee'],
  ['Zoë', String.raw`Zo\xC3\xAB`],
  ['Zoë', Buffer.from('Zoë', 'latin1')],
  ['Zoë', Buffer.from('\xffZo\xc3\xab', 'latin1')],
  ['Zoë', String.raw`Zo\303\253`],
  ["Zoë & O'Lee", 'Zo&#xEB; &amp; O&#39;Lee'],
  ['Lee', `{"body":{"base64":"${btoa('Zoe Lee')}"}}`],
  ["O'Brien", JSON.stringify(String.raw`name = 'O\'Brien'`)],
  ['Zoë', JSON.stringify({ MESSAGE: [...Buffer.from('\x1b[33mWARN\x1b[0m Zoë')] })],
  ['Zoë Lee', `[${new Int8Array(Buffer.from('Zoë Lee')).join(', ')}]`],
  ['Zoë Lee', `cmd=${hex('\0Zoë Lee').toUpperCase()}`],
  ['Zoë Lee', `\\x${hex('Zoë Lee')}`],
  ['Zoë Lee', `id${hex('Zoë Lee')}`],
  ['Zoë Lee', `<Buffer ${hex('Zoë Lee').replace(/../g, '$& ')}>`],
  ['Zoë Müller', 'paid by ZoÃ« MÃ¼ller'],
  ['Ömer', String.raw`{"name":"\u00c3\u2013mer"}`],
  ["Sean O'Brien", "$1 = 'Sean O''Brien'"],
  ["O'Brien", String.raw`sh -c 'echo O'\''Brien'`],
  ["O'Brien", `sh -c 'echo O'"'"'Brien'`],
  ['Ada "Al" Lee', '17,"Ada ""Al"" Lee",paid'],
  ['Lee, Ada', String.raw`CN=Lee\, Ada,OU=staff`],
  ['Lee, Ada', String.raw`CN=Lee\2C Ada,OU=staff`],
  ['ann@x.org', JSON.stringify(String.raw`^ann\@x\.org$`)],
  ['ann', String.raw`C:\Users\ann\.ssh`],
  ['ann', '/?user=ann&micro=1'],
  ["Renée O'Lee", 'Ren&amp;eacute;e&nbsp;O&rsquo;Lee'],
  ['Ada', btoa('user Ada paid')],
  ['Ada', `GET /v2/u/${btoa('{"name":"Ada","role":"admin"}')}`],
  [
    'ada@example.com',
    `Bearer eyJhbGciOiJIUzI1NiJ9.${Buffer.from('{"sub":"ada@example.com"}').toString('base64url')}.x`,
  ],
  ['Ada Lovelace', btoa(`${'so '.repeat(17)}Ada Lovelace`).replace(/.{76}/, '$&\r\n')],
  ['Ada Lovelace', Buffer.from('echo Ada Lovelace', 'utf16le').toString('base64')],
  ['SHA256', 'SHA256 is in every label'],
])('finds %s in %s', async (text, content) => {
  const line = storedLine(content);
  write([storedLine('Zoe'), line]);
  expect((await erase('--containing', text)).out).toBe(`${hashOfLine(line)}\n`);
});

it('groups the matches by word and by key, in a table of limited length', async () => {
  const many = Array.from({ length: 1100 }, (_, at) => storedLine(`bob${at}`, `k/${at}`));
  write([
    ...Array.from({ length: 8 }, () => storedLine('to ann@x.org.', 'a/1')),
    storedLine('joann@x.org', 'a/2'),
    ...many,
  ]);
  expect((await erase('--containing', 'ann@x.org', '--inside-words')).err).toMatch(
    /WORD\n +8 +ann@x.org\n +1 +joann@x.org\n\n.*KEY\n +8 +a\/1\n +1 +a\/2\n\n.*longer word in 1 record/,
  );
  expect((await erase('--containing', 'bob', '--inside-words')).err.match(/1,080 +\(others/g)).toHaveLength(2);
});

it('matches only whole words and addresses', async () => {
  const whole = [
    '<ann@x.org>',
    "ann@x.org's",
    'to ann@x.org.',
    'a\\nann@x.org',
    '%20ann%40x.org',
    '\x1b[1mann@x.org',
    'joann@x.org ann@x.org',
    '请联系ann@x.org谢谢',
    'ann@x.org에게',
  ].map((text) => storedLine(text));
  const longer = [
    'joann@x.org',
    'jo.ann@x.org',
    'jo+ann@x.org',
    "d'ann@x.org",
    'ann@x.org.uk',
    'ann@x.org%2Euk',
    'zo&#235;ann@x.org',
    'jo--ann@x.org',
    'ann@x.org.中国',
  ].map((text) => storedLine(text));
  write([...whole, ...longer]);
  expect((await erase('--containing', 'ann@x.org')).err).toMatch(/NEAR MATCH.* joann@x.org/s);
  const { out, err } = await erase('--containing', 'ann@x.org', '--yes');
  expect([out, err]).toEqual([listOf(whole), expect.stringMatching(/longer word in 9 records.*line 10 of/s)]);
  expect(err).not.toContain('joann');
});

it.each([
  ['Zoe', String.raw`Zoe\u0308`],
  ['Ann', String.raw`Ann\u00e9e`],
  ['Ann', 'Ann\u00ADika'],
  ['Zo', 'ZoÃ«'],
  ['Ren', 'Ren&eacute;e'],
  ["O'Brien", "O''Briens"],
  ['Ja', "Ja'Marr"],
  ['王伟', '用户王伟明登录'],
  ['王伟', '王伟2'],
])('does not take %s for a word of %s', async (text, content) => {
  write([storedLine(content)]);
  expect((await erase('--containing', text, '--yes')).out).toBe('');
});

it.each<[string, number, string[]]>([
  ['', 5, ['ann']],
  ['--whole-word', 5, ['ann']],
  ['--match-case', 5, ['ann']],
  ['--whole-word --match-case', 0, ['ann']],
  ['--ignore-case', 5, ['ann', 'Ann']],
  ['--ignore-case --whole-word', 0, ['ann', 'Ann']],
  ['--inside-words', 5, ['ann', 'joann']],
  ['--inside-words --match-case', 0, ['ann', 'joann']],
  ['--inside-words --ignore-case', 0, ['ann', 'Ann', 'joann', 'JoAnn']],
])('succeeds only if the options "%s" decide every near match', async (options, code, erased) => {
  const lines = new Map(['ann', 'Ann', 'joann', 'JoAnn'].map((text) => [text, storedLine(text)]));
  write([...lines.values()]);
  expect(await erase('--containing', 'ann', '--yes', ...options.split(' ').filter(Boolean))).toMatchObject({
    code,
    out: listOf(erased.map((text) => lines.get(text)!)),
  });
});

function copiesOf(seq: number, prefix: string): string[] {
  const keys = Array.from({ length: 20 }, (_, at) => `${prefix}/${at}`);
  const label = { ...readPrivateLine(storedLine(''))!, seq };
  return keysOfCopies(keys).map((some) => privateLine({ ...label, keys: some }, { text: 'made admin' }));
}

it('erases all copies of a record, whichever of them a selector names', async () => {
  const [kept, copies] = [copiesOf(1, 'team'), copiesOf(2, 'user')];
  const stdin = listOf(copies.slice(1, 2));
  for (const selectors of ['--key user/0', '--key user/19', '--hashes -', '--hashes - --key user/0']) {
    const file = write([...kept, ...copies, '']);
    const result = await run(['erase', '--private', folder, '--yes', ...selectors.split(' ')], { stdin });
    expect(result).toEqual({ code: 0, out: listOf(copies), err: 'Erased 1 of 2 records.\n' });
    expect(linesOf(file)).toEqual([...kept, ...copies.map(blanked), '']);
  }
});

it('finishes an erasure that was interrupted between two copies', async () => {
  const copies = copiesOf(1, 'user');
  const file = write(copies.with(0, ` ${copies[0]!.slice(1)}`));
  await erase('--key', 'user/0', '--yes');
  expect(linesOf(file)).toEqual(copies.map(blanked));
});

it.each<[string, string | Buffer]>([
  ['binary data', Buffer.from('1f8b0800ff', 'hex')],
  ['a list of gzip bytes', '[31,139,8,0,255]'],
  ['gzip in base64', `body=${gzipSync('Ada').toString('base64')}`],
  ['zlib in base64', `body=${deflateSync('Ada paid').toString('base64')}`],
  ['more base64 than a token has', noise(0, 10_000).toString('base64')],
  ['gzip beside a longer word', `Adam ${gzipSync('Ada').toString('base64')}`],
])('exits with 5 for %s, unless an option accepts or a selector excludes it', async (_, content) => {
  const lines = [storedLine(content), storedLine('bob', 'other')];
  const file = write(lines, storedName('2020-01-02'));
  const search = (...args: string[]) => erase('--containing', 'Ada', '--whole-word', '--yes', ...args);
  const err = expect.stringMatching(/Could not fully search 1 record.*--keep-unsearchable/s);
  expect(await search()).toEqual({ code: 5, out: '', err });
  for (const option of ['--keep-unsearchable', '--key=other', '--before=2020-01-02'])
    expect((await search(option)).code, option).toBe(0);
  expect(linesOf(file)).toEqual(lines);
});

it('exits with 5 for a line that it did not search', async () => {
  const damaged = `\0${storedLine('Ada').slice(-20)}`;
  write([damaged]);
  expect((await erase('--containing', 'Ada', '--key', 'app')).code).toBe(5);
  const copy = write([storedLine('bob'), damaged], 'copy.jsonl', temporaryDirectory());
  expect((await run(['erase', '--private', copy, '--containing', 'Ada'])).code).toBe(5);
});

it.each([
  ['Ada', 'order 416461', '--whole-word'],
  ['Zoë', 'ZOÃ‹', '--match-case'],
  ['Ada', `Adam ${gzipSync('Ada').toString('base64')}`, '--whole-word'],
])('does not accept a near match of %s as unsearchable (%#)', async (text, content, option) => {
  write([storedLine(content)]);
  const args = ['--containing', text, '--keep-unsearchable', '--yes'];
  expect(await erase(...args)).toEqual({ code: 5, out: '', err: expect.stringContaining(option) });
  expect(await erase(...args, option)).toMatchObject({ code: 0, out: '' });
});

it.each(['Ada', 'Ada Lovelace', '王伟'])("has no doubt that a web server's log lacks %s", async (text) => {
  const request = (at: number) =>
    `10.0.0.1 "GET /api/v2/Customers/OrderHistory/${at}?sig=${noise(at, 256).toString('base64url')} HTTP/1.1" 200 ` +
    `"Mozilla/5.0 AppleWebKit/537.36" trace=${noise(at, 16).toString('hex')} sid=${noise(-at, 24).toString('base64')}`;
  write(Array.from({ length: 500 }, (_, at) => storedLine(request(at))));
  // Three letters also occur inside random ids, as near matches.
  const options = text === 'Ada' ? ['--whole-word'] : [];
  const err = expect.not.stringContaining('Could not fully search');
  expect(await erase('--containing', text, '--yes', ...options)).toEqual({ code: 0, out: '', err });
});

it('reads the text from a file or standard input, but not a list of texts', async () => {
  const lines = [storedLine('Zoë')];
  write(lines);
  const file = join(temporaryDirectory(), 'name');
  writeFileSync(file, '\uFEFFZoë\r\n', 'utf16le');
  expect((await erase('--containing-file', file)).out).toBe(listOf(lines));
  const piped = (stdin: string) => run(['erase', '--private', folder, '--containing-file', '-'], { stdin });
  expect((await piped('Zoë\n')).out).toBe(listOf(lines));
  for (const text of ['Zoë\nAda\n', 'Zoë \n', 'A\0d\0a\0']) expect((await piped(text)).code).toBe(2);
});

it('reads every hash of a list, however it was saved', async () => {
  const lines = Array.from({ length: 1100 }, (_, at) => storedLine(`record ${at}`));
  write([...lines, storedLine('kept')]);
  const hashes = lines.map(hashOfLine);
  const file = join(temporaryDirectory(), 'list');
  const replay = (list: string | Buffer) => {
    writeFileSync(file, list);
    return erase('--hashes', file);
  };
  const lists = [
    ...[' ', ',', '\r'].map((separator) => hashes.join(separator)),
    JSON.stringify(hashes, null, 2),
    Buffer.from(`\uFEFF${hashes.join('\r\n')}`, 'utf16le'),
    `case;hash\n${hashes.map((hash, at) => `T-${at};"${hash}"`).join('\n')}`,
    hashes.join('\n').replace('\n', ''),
  ];
  for (const list of lists) expect((await replay(list)).out).toBe(listOf(lines));
  const [first, second] = hashes as [string, string];
  expect((await replay(`${first} ${second.slice(1)}`)).err).toMatch(/warning: skipped.*line 1/s);
  for (const line of [second.slice(1), `# ${second}`, `{"key":"app","private":"${second}"}`])
    expect(await replay(`${first}\n${line}`)).toMatchObject({ code: 2, err: expect.stringContaining('line 2') });
});

it('refuses a history as a list of hashes, and a hash in a trailing comment', async () => {
  const lines = [storedLine('listed'), storedLine('kept')];
  const file = write(lines);
  const [listed, kept] = lines.map(hashOfLine) as [string, string];
  const data = privateEntryText(['app'], kept);
  const id = 'ab'.repeat(32);
  const replay = (stdin: string) => run(['erase', '--private', folder, '--hashes', '-', '--yes'], { stdin });
  for (const list of [
    historyLine({ height: 1, index: 1, time: 0, id, author: null, data }),
    `1,${id},"${data.replaceAll('"', '""')}"`,
    `${listed} # but keep ${kept}`,
  ])
    expect(await replay(list), list).toMatchObject({ code: 2, out: '' });
  expect(linesOf(file)).toEqual(lines);
  expect((await replay(`case #7 ${listed} # done`)).out).toBe(`${listed}\n`);
});

it('takes an age for --before, and refuses a day after tomorrow', async () => {
  vi.setSystemTime('2020-01-03T23:59:00Z');
  onTestFinished(() => void vi.useRealTimers());
  const lines = [storedLine('old'), storedLine('recent')];
  lines.forEach((line, at) => write([line], storedName(`2020-01-0${at + 1}`)));
  expect((await erase('--before', '1d')).out).toBe(listOf(lines.slice(0, 1)));
  expect(await erase('--before', '2020-01-05', '--yes')).toMatchObject({ code: 2, out: '' });
});

it('erases only what all selectors match', async () => {
  const lines = [storedLine('ada'), storedLine('bob'), storedLine('ada', 'app/2'), storedLine('ada')];
  const [old, recent] = [write(lines), write(lines, storedName('2020-01-02'))];
  const stdin = lines
    .slice(0, 3)
    .map((line) => `${hashOfLine(line).toUpperCase()}  -\r\n`)
    .join('');
  const selectors = '--containing ada --key app --before 2020-01-02 --hashes - --yes'.split(' ');
  await run(['erase', '--private', folder, ...selectors], { stdin });
  expect([linesOf(old), linesOf(recent)]).toEqual([lines.with(0, blanked(lines[0]!)), lines]);
});

it('erases matching fragments and damaged lines, and reports the others', async () => {
  const kept = storedLine('bob').slice(0, -2);
  const lines = [
    `${storedLine('Zoë')}\r`,
    `\0\0${storedLine('Zo\\u00eb').slice(20)}`,
    storedLine(Buffer.from('Zoë and more')).slice(0, -5),
    storedLine('Zoë and more').slice(0, -5),
  ];
  const file = write([kept, ...lines]);
  const { err } = await erase('--containing', 'Zoë', '--key', 'app', '--yes');
  expect(err).toMatch(/1 of 1 record, and 3 damaged lines.*Kept 1 unreadable line.*line 1 of/s);
  expect(linesOf(file)).toEqual([kept, ...lines.map(blanked)]);
});

it("deletes past days' files, but none that a node may write to around midnight", async () => {
  vi.setSystemTime('2020-01-03T00:00:01Z');
  onTestFinished(() => void vi.useRealTimers());
  const line = storedLine('ada');
  const [old, ...open] = [1, 2, 3].map((day) => write([line], storedName(`2020-01-0${day}`)));
  const link = join(temporaryDirectory(), 'link');
  linkSync(old!, link);
  expect((await erase('--before', '2020-01-04')).err).toContain('Would delete 1 file.');
  expect((await erase('--before', '2020-01-04', '--yes')).err).toBe('Erased 3 of 3 records.\nDeleted 1 file.\n');
  expect(existsSync(old!)).toBe(false);
  for (const file of [link, ...open]) expect(linesOf(file)).toEqual([blanked(line)]);
});

it('follows symbolic links, and changes no unrelated file or line', async () => {
  const line = storedLine('ada');
  const notes = ['ada', '  indented'];
  const moved = write([line], storedName(), temporaryDirectory());
  const unrelated = write(notes, 'notes', temporaryDirectory());
  const copy = write([line, ...notes], 'copy.jsonl');
  for (const [at, target] of [moved, unrelated, 'missing'].entries())
    symlinkSync(target, join(folder, storedName(`2020-01-1${at}`)));
  expect((await erase('--before', '2021-01-01', '--yes')).err).toContain(`skipped ${copy}`);
  expect([moved, unrelated, copy].map(linesOf)).toEqual([[blanked(line)], notes, [line, ...notes]]);
  await run(['erase', '--private', copy, '--containing', 'ada', '--yes']);
  expect(linesOf(copy)).toEqual([blanked(line), ...notes]);
});

it('does not report success while a copy that it cannot read remains', async () => {
  const file = write([storedLine('ada'), '']);
  writeFileSync(`${file}.bak`, readFileSync(file, 'utf8'), 'utf16le');
  expect((await erase('--key', 'app', '--yes')).code).toBe(5);
  expect((await run(['erase', '--private', `${file}.bak`, '--key', 'app', '--yes'])).code).toBe(1);
});

it('keeps a file that grows or is replaced during the run', async () => {
  const [first, second] = [storedLine('ada'), storedLine('bob')];
  const file = write([first, '']);
  const progress = new ProgressLine({ stderr: process.stderr }, Infinity);
  const eraseDuring = (change: () => void) =>
    eraseLines([file], { before: '2021-01-01', yes: true, announce: async () => change() }, progress);
  await eraseDuring(() => appendFileSync(file, second));
  expect(linesOf(file)).toEqual([blanked(first), second]);
  await expect(eraseDuring(() => renameSync(write([second], 'new'), file))).rejects.toThrow('was replaced');
  expect(linesOf(file)).toEqual([second]);
});

it('refuses empty, repeated and malformed selectors, and a wrong path', async () => {
  const lines = [storedLine('a b')];
  const file = write(lines);
  const other = temporaryDirectory();
  const empty = write([], 'empty', other);
  const selectors = [
    '',
    '--containing=',
    '--containing= ',
    '--containing',
    '--key=',
    '--key=a|--key=app',
    '--before=',
    '--before=2021-02-30',
    '--before=2021-13-01',
    `--hashes=${empty}`,
    `--hashes=${file}`,
    '--key=app|--ignore-case',
    '--key=app|--whole-word',
    '--containing=a|--whole-word|--inside-words',
    '--containing=a|--match-case|--ignore-case',
    '--before=90',
    '--before=-90d',
    '--before=9999-01-01',
    `--containing-file=${empty}`,
    `--containing=a|--containing-file=${file}`,
  ];
  for (const args of selectors) expect((await erase(...args.split('|').filter(Boolean), '--yes')).code, args).toBe(2);
  for (const path of ['', other, empty, join(other, 'missing')])
    expect((await run(['erase', '--private', path, '--before=2021-01-01', '--yes'])).code, path).toBe(2);
  expect(linesOf(file)).toEqual(lines);
});
