import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { needOf } from '../../../test/support/programs.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import type { Terminal } from '../../cli/kit/output/terminal.js';
import { NotMarkedError } from '../assignments/solution.js';
import { markClass, type Marking } from './mark-class.js';
import { wantedBy } from './program.js';

type Files = Record<string, string | Buffer>;
const need = needOf('python3');
const FILE = '_assignsubmission_file';
const STARTER = Buffer.from('starter\n');
const ZIP = `import sys, json, zipfile
with zipfile.ZipFile(sys.argv[1], "w", zipfile.ZIP_DEFLATED) as z:
    for name, data in json.load(sys.stdin):
        info = zipfile.ZipInfo(name)
        if data.startswith("2d3e"): info.external_attr = 0o120777 << 16
        z.writestr(info, bytes.fromhex(data))`;

/** Builds a zip file. A file whose content begins with `->` becomes a symbolic link. */
function zip(files: Files): Buffer {
  const path = join(temporaryDirectory(), 'made.zip');
  const entries = Object.entries(files).map(([name, content]) => [name, Buffer.from(content).toString('hex')]);
  execFileSync('python3', ['-c', ZIP, path], { input: JSON.stringify(entries) });
  return readFileSync(path);
}

/** Changes a field of the first entry in the central directory. */
function patched(archive: Buffer, offset: number, value: number): Buffer {
  archive.writeUInt32LE(value, archive.indexOf('PK\x01\x02') + offset);
  return archive;
}

function homeWith(files: Files): string {
  const home = temporaryDirectory();
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(home, 'class', path)), { recursive: true });
    writeFileSync(join(home, 'class', path), content);
  }
  return home;
}

/** Marks the class with a fake runner, which gives 10 points if the content of `file` begins with "right". */
async function mark(home: string, options: Partial<Marking> = {}, file = 'mine.py') {
  let [out, said] = ['', ''];
  const terminal = {
    stdout: { write: (text: string) => (out += text) },
    stderr: { write: (text: string) => (said += text) },
  } as unknown as Terminal;
  const error: unknown = await markClass({
    path: join(home, 'class'),
    wanted: [wantedBy('python3 mine.py', STARTER, true)],
    out: join(home, 'marks.csv'),
    separator: ',',
    isJson: true,
    terminal,
    signal: new AbortController().signal,
    async run(folder, logPath, { subfolder }) {
      writeFileSync(logPath!, 'log');
      const isEarned = readFileSync(join(folder, subfolder, file), 'utf8').startsWith('right');
      return [{ points: 10, isEarned, reason: 'ran' }];
    },
    ...options,
  }).catch((failure: unknown) => failure);
  const rows = out
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as { folder: string; points: number | null; reason?: string; identical: string[] });
  return { error, said, rows, points: Object.fromEntries(rows.map(({ folder, points }) => [folder, points])) };
}

describe.skipIf(need.isMissing)(`exports${need.note}`, () => {
  const exports: [string, () => Files, Record<string, number | null>][] = [
    [
      'Moodle',
      () => ({
        [`Núñez_1${FILE}/task/Mine (1).PY`]: 'right',
        [`Núñez_1${FILE}/task/mine.py`]: STARTER,
        'Núñez_1_assignsubmission_onlinetext/onlinetext.html': 'hello',
        [`Zoë_2${FILE}_/a.zip`]: zip({ 'a\\mine.py': 'right', '__MACOSX/a/._mine.py': 'x' }),
        [`Flat_3${FILE}_mine.py`]: 'wrong',
        [`Flat_3${FILE}_helper.py`]: 'x',
        'Text_4_assignsubmission_onlinetext/onlinetext.html': 'right',
      }),
      { [`Núñez_1${FILE}`]: 10, [`Zoë_2${FILE}_`]: 10, [`Flat_3${FILE}`]: 0, Text_4_assignsubmission_onlinetext: null },
    ],
    [
      'Canvas',
      () => ({
        'ada_LATE_1_11_mine-1.py': 'right',
        'ada_LATE_1_12_report.pdf': 'x',
        'bob_2_21_work.zip': zip({ 'solution.py': 'right' }),
        'cy_3_text.html': 'x',
        'anon_aB3xZ_41_mine.py': 'right',
        'anon_LATE_aB3xZ_42_report.pdf': 'x',
        'anon_Q7wer_text.html': 'x',
        '3musketeers_5_51_mine.py': 'right',
      }),
      { ada_1: 10, bob_2: 10, cy_3: null, anon_aB3xZ: 10, anon_Q7wer: null, '3musketeers_5': 10 },
    ],
    [
      'GitHub Classroom',
      () => ({
        'hw-ada/.git/HEAD': 'x',
        'hw-ada/src/mine.py': 'right',
        'hw-bob/.git/HEAD': 'x',
        'hw-bob/README.md': 'x',
      }),
      { 'hw-ada': 10, 'hw-bob': null },
    ],
  ];
  it.each(exports)('%s gives the same rows unpacked, zipped and in a wrapper', async (_, files, expected) => {
    const wrapped = Object.fromEntries(Object.entries(files()).map(([path, content]) => [`a/b/${path}`, content]));
    for (const layout of [files(), wrapped, { 'all.zip': zip(wrapped), '.DS_Store': 'x' }])
      expect((await mark(homeWith(layout))).points).toEqual(expected);
    const home = homeWith({ 'all.zip': zip(files()) });
    expect((await mark(home, { path: join(home, 'class/all.zip') })).points).toEqual(expected);
    expect(readdirSync(join(home, 'class'))).toEqual(['all.zip']);
  });

  it("distinguishes a single student's folder from a folder that wraps the class", async () => {
    expect((await mark(homeWith({ 'bob/src/mine.py': 'right', 'bob/tests/a.py': 'x' }))).points).toEqual({ bob: 10 });
    const { points } = await mark(homeWith({ 'all/ada/mine.py': 'right', 'all/bob/a.pdf': 'x' }));
    expect(points).toEqual({ 'all/ada': 10, 'all/bob': null });
  });

  it.skipIf(process.platform !== 'linux')('reads names in Latin-1 and code page 437', async () => {
    const archive = zip({ 'M#ller/mine.py': 'right' }).toString('latin1').replaceAll('M#ller', 'M\x81ller');
    const home = homeWith({ 'Jörg/mine.py': 'wrong', 'a.zip': Buffer.from(archive, 'latin1') });
    const folder = Buffer.concat([Buffer.from(home), Buffer.from('/class/J\xf6rg', 'latin1')]);
    mkdirSync(folder);
    writeFileSync(Buffer.concat([folder, Buffer.from('/mine.py')]), 'right');
    const { points } = await mark(home);
    expect([points['Jörg'], points['Jörg (2)']]).toEqual(expect.arrayContaining([0, 10]));
    expect((await mark(home, { path: join(home, 'class/a.zip') })).points).toEqual({ Müller: 10 });
  });

  const right = { 'mine.py': 'right' };
  it.each<[string, () => Files]>([
    ['several files could be', () => ({ 'mine.py': 'a', 'mine (1).py': 'right' })],
    ['so other.py was run', () => ({ 'other.py': 'wrong' })],
    ['it has mine.c', () => ({ 'mine.c': 'right' })],
    ['only zip files', () => ({ 'a.rar': 'x', 'mine.py': STARTER })],
    ['not a zip file', () => ({ 'a.zip': 'x' })],
    ['encrypted', () => ({ 'a.zip': patched(zip(right), 8, 0x80001) })],
    ['corrupt', () => ({ 'a.zip': patched(zip(right), 16, 1) })],
    ['more than 200 MB', () => ({ 'a.zip': patched(patched(zip(right), 8, 0x80000), 24, 3e8) })],
    ['leaves its folder', () => ({ 'a.zip': zip({ '../mine.py': 'right' }) })],
    ['symbolic link', () => ({ 'a.zip': zip({ 'mine.py': '->elsewhere' }) })],
    ['more than 32 deep', () => ({ [`${'a/'.repeat(40)}mine.py`]: 'right' })],
    ['inside 3 other', () => ({ 'a.zip': zip({ 'b.zip': zip({ 'c.zip': zip({ 'd.zip': zip(right) }) }) }) })],
  ])('leaves an unusable submission unmarked and marks the rest: %s', async (reason, files) => {
    const own = Object.entries(files()).map(([path, content]) => [`ada/${path}`, content] as const);
    const home = homeWith({ ...Object.fromEntries(own), 'bob/mine.py': 'right' });
    const { rows, error, said } = await mark(home);
    expect(rows).toMatchObject([{ points: null, reason: expect.stringContaining(reason) }, { points: 10 }]);
    expect(error).toMatchObject({ exitCode: 1 });
    expect(said).toContain('2 submissions: 1 marked, 1 not marked');
    expect(readFileSync(join(home, 'marks.csv'), 'utf8')).toContain('"ada",,,"not marked: ');
  });
});

it('does not follow a link in a submission', async () => {
  const home = homeWith({ 'ada/a.pdf': 'x', 'bob/mine.py': 'right' });
  symlinkSync(join(home, 'class/bob/mine.py'), join(home, 'class/ada/mine.py'));
  expect((await mark(home)).points).toEqual({ ada: null, bob: 10 });
});

it.each([
  ['gcc -o m mine.c && ./m', 'mine.c', { 'ada/x/mine (2).c': 'right' }],
  ['node "src/a.js"', 'src/a.js', { 'ada/x/src/a.js': 'right' }],
  ['cd src && node a.js', 'src/a.js', { 'ada/x/src/a.js': 'right' }],
  ['make run', 'Makefile', { 'ada/x/Makefile': 'right', 'ada/x/src/a.c': 'x', 'ada/report.pdf': 'x' }],
])('finds the folder for %s', async (command, file, files) => {
  const { points, error } = await mark(homeWith(files), { wanted: [wantedBy(command, STARTER, false)] }, file);
  expect([points, error]).toEqual([{ ada: 10 }, undefined]);
});

it.each([
  ['../lib/strategy.py', { 'ada/src/mine.py': 'x', 'ada/lib/strategy.py': 'right' }],
  ['mine_v2.py', { 'ada/mine_v2.py': 'right' }],
  ['sha-256.py', { 'ada_1_11_mine.py': 'import "./sha-256.py"', 'ada_1_12_sha-256.py': 'right' }],
  ['util.py', { 'ada_1_11_mine-1.py': 'import util', 'ada_1_12_util-1.py': 'right' }],
  ['sha-256.py', { 'ada_1_11_mine.py': 'import "./sha-256.py"', 'ada_1_12_sha-256-2.py': 'right' }],
])('lets the program read %s in %j', async (file, files) => {
  expect(Object.values((await mark(homeWith(files), {}, file)).points)).toEqual([10]);
});

describe('files whose names look like those of one student in Canvas', () => {
  const ada = { 'lab_3_1001_mine.py': 'right, says the miner' };

  it.each<[string, Files]>([
    ['a similar name', { ...ada, 'lab_3_1002_mine_bob.py': '# See mine.py' }],
    ['a name that the other program mentions', { ...ada, 'lab_3_1002_miner.py': 'x' }],
    ['identical programs', { ...ada, 'lab_3_1002_mine.py': ada['lab_3_1001_mine.py'] }],
    ['another language', { ...ada, 'lab_3_1002_mine.c': 'x' }],
    ['a broken zip file', { ...ada, 'lab_3_1002_work.zip': 'x' }],
    ['an untouched starter', { 'lab_3_1001_mine.py': STARTER, 'lab_3_1002_bob.py': 'right' }],
    ['a shared helper', { 'a_3_1001_mine.py': 'import b', 'a_3_1001_b.py': 'x', 'a_3_1002_c.py': 'import b' }],
    ['the name of a library', { 'lab_3_1001_mine.py': "import a from 'node:crypto'", 'lab_3_1002_node.py': 'x' }],
    ["a course's number", { 'cs_101_1001_mine.py': 'right', 'cs_101_1002_bob.py': 'x' }],
  ])('are named and not marked: %s', async (_, files) => {
    const { rows, error } = await mark(homeWith(files));
    expect([rows, error]).toMatchObject([[{ points: null }], { exitCode: 1 }]);
    for (const name of Object.keys(files)) expect(rows[0]?.reason).toContain(name);
  });

  it.each<[string, Files]>([
    ['documents and litter', { 'ada_101_12_a.pdf': 'x', 'ada_101_13_.DS_Store': 'x', 'ada_101_14_a.pyc': 'x' }],
    ['a test of the program', { 'ada_101_12_check.py': 'from mine import *' }],
    [
      'any file, among other students',
      { 'ada_101_12_plot.py': 'x', 'bob_102_21_mine.py': 'right', 'cy_103_31_mine.py': 'right' },
    ],
  ])('are marked with %s', async (_, files) => {
    const { points, error } = await mark(homeWith({ 'ada_101_11_mine.py': 'right', ...files }));
    expect([points['ada_101'], error]).toEqual([10, undefined]);
  });
});

it("does not take a folder of several students' files for one student", async () => {
  const files = { 'a/lab_3_1001_mine.py': 'right', 'a/lab_3_1002_bob.py': 'right', 'cy/mine.py': 'x' };
  expect((await mark(homeWith(files))).points).toEqual({ a: null, cy: 0 });
});

it.each<[Files, Record<string, number | null>]>([
  [
    { 'cs_101_1001_mine.py': 'right', 'cs_101_1002_bob.py': 'x', 'ada_1234_55_mine.py': 'right' },
    { cs_101: null, ada_1234: 10 },
  ],
  [
    { 'a/all/lab_3_1001_mine.py': 'right', 'a/all/lab_3_1002_bob.py': 'x', 'cy/mine.py': 'x' },
    { a: null, cy: 0 },
  ],
  [{ 'a/mine.py': 'right', 'a/alpha_0_33_run.out': 'x', 'a/alpha_0_4_run.out': 'y' }, { a: 10 }],
  [{ 'anon_aB3xZ_41_mine.py': 'right', 'anon_aB3xZ_42_plot.py': 'x' }, { anon_aB3xZ: 10 }],
])('tells several students from one in %j', async (files, points) => {
  expect((await mark(homeWith(files))).points).toEqual(points);
});

it('gives a resubmitted source file of a compiled language only one name', async () => {
  const run = async (folder: string) => [
    { points: 10, isEarned: readdirSync(folder).join() === 'mine.c', reason: 'ran' },
  ];
  const wanted = [wantedBy('gcc mine.c', STARTER, false)];
  expect((await mark(homeWith({ 'ada_1_11_mine-1.c': 'x' }), { wanted, run })).points).toEqual({ ada_1: 10 });
});

it('does not take a Canvas export with a document for one student', async () => {
  const files = { 'a/ada_1_11_mine.py': 'right', 'a/bob_2_21_x.py': 'right', 'a/list.csv': 'x', 'cy/mine.py': 'x' };
  expect((await mark(homeWith(files))).points).toMatchObject({ 'a/ada_1': 10, 'a/bob_2': 10, cy: 0 });
});

it('does not give 0 points to a program that cannot be started', async () => {
  const run = () => Promise.reject(new NotMarkedError('it did not start'));
  const { rows } = await mark(homeWith({ 'ada/mine.py': 'right' }), { run });
  expect(rows).toMatchObject([{ points: null, reason: 'it did not start' }]);
});

it('flags identical submissions and the untouched starter', async () => {
  const files = { 'a/mine.py': 'right\n1', 'b/x/Mine.py': 'right\r\n1', 'c/mine.py': 'right', 'd/mine.py': STARTER };
  const { rows } = await mark(homeWith(files));
  expect(rows.map(({ identical }) => identical)).toEqual([['b'], ['a'], [], ['the untouched starter']]);
});

it('keeps earlier marks, logs and an edit during an interrupted run', async () => {
  const home = homeWith({ 'ada/mine.py': 'right', 'bob/mine.py': 'x' });
  const read = (name: string): string => readFileSync(join(home, name), 'utf8');
  await mark(home);
  appendFileSync(join(home, 'marks.csv'), 'corrected by hand');
  const stop = new AbortController();
  let runs = 0;
  const run = async () => {
    if (++runs === 1) appendFileSync(join(home, 'marks.csv'), 'corrected meanwhile');
    else stop.abort();
    return [{ points: 10, isEarned: true, reason: 'ran' }];
  };
  const { said, error } = await mark(home, { run, signal: stop.signal, separator: ';' });
  expect([said, error]).toMatchObject([expect.stringContaining('marks.earlier-1.csv'), { exitCode: 1 }]);
  expect(read('marks.earlier-1.csv')).toMatch(/run-1.001-ada\.log.*corrected by hand/s);
  expect(read('marks.earlier-2.csv')).toContain('corrected meanwhile');
  expect(read('marks.csv')).toMatch(/folder;points;.*"ada";10;yes;.*"bob";;;"not marked/s);
  expect(readdirSync(join(home, 'marks-logs')).sort()).toEqual(['run-1', 'run-2']);
});

it('does not mistake its own output for submissions', async () => {
  const home = homeWith({ 'ada/mine.py': 'right' });
  for (let round = 0; round < 3; round++)
    expect((await mark(home, { out: join(home, 'class/marks.csv') })).points).toEqual({ ada: 10 });
});
