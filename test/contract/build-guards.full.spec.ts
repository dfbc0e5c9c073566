import { spawnSync } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../support/temp-dir.js';

function folderWith(files: Record<string, string>): string {
  const folder = temporaryDirectory();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

function node(cwd: string, ...args: string[]): [number | null, string] {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  return [status, stdout + stderr];
}

it.each([
  ['a licence text', { 'node_modules/a/LICENSE': 'Use it.' }, 0, 'a@1.0.0 (MIT)\n\nUse it.'],
  ['an empty licence text', { 'node_modules/a/LICENSE': '\n' }, 1, 'add it as scripts/licences/a.txt'],
  ['no licence text', {}, 1, 'add it as scripts/licences/a.txt'],
])('the build checks a package with %s', (_, files, code, text) => {
  const folder = folderWith({
    ...files,
    'node_modules/a/package.json': '{"name":"a","version":"1.0.0","license":"MIT"}',
  });
  const program = `import { licences } from './scripts/licences.mjs'; console.log(licences([process.argv[1]]));`;
  expect(node('.', '-e', program, join(folder, 'node_modules/a/index.js'))).toEqual([
    code,
    expect.stringContaining(text),
  ]);
});

it('the build fails if a package in a page has no licence text', () => {
  const folder = folderWith({
    'package.json': '{"dependencies":{}}',
    'dist/bundle/LICENSES.txt': 'a@1.0.0 (MIT)\n\nUse it.\n',
    'dist/page/LICENSES.md': '## b - 1.0.0 (MIT)\n\n## c - 1.0.0 (MIT)\n\nUse it.\n',
  });
  expect(node(folder, resolve('scripts/sbom.mjs'))).toEqual([1, expect.stringContaining('b has no licence text')]);
});

it.each([
  ['matches', 'index.js', 'eager()', 0, 'lazy()'],
  ['has changed', 'index.js', 'other()', 1, 'the patch of a/index.js does not apply'],
  ['has moved', 'main.js', 'eager()', 1, 'the patch of a/index.js does not apply'],
])('the build checks a patch whose file %s', (_, name, source, code, text) => {
  const file = `node_modules/a/${name}`;
  const program = `
    import { build } from 'rolldown';
    import { patch } from './scripts/patch.mjs';
    const plugins = [patch('a/index.js', /eager/, 'lazy')];
    console.log((await build({ input: process.argv[1], plugins, write: false })).output[0].code);`;
  expect(node('.', '-e', program, join(folderWith({ [file]: source }), file))).toEqual([
    code,
    expect.stringContaining(text),
  ]);
});

// scripts/copy-package.mjs silently skips a missing file.
it("the image's build context has every source file of the package", () => {
  const { files } = JSON.parse(readFileSync('package.json', 'utf8')) as { files: string[] };
  const sources = files.filter((file) => !/^!?dist\//.test(file));
  const allowed = readFileSync('.dockerignore', 'utf8').match(/(?<=^!).*/gm)!;
  expect(sources.filter((file) => !allowed.some((path) => `${file}/`.startsWith(`${path}/`)))).toEqual([]);
});

it('scripts/test-tools.txt lists the packages that the build does not use', () => {
  const { devDependencies } = JSON.parse(readFileSync('package.json', 'utf8')) as { devDependencies: object };
  const sources = globSync(['src/**/*.{ts,tsx}', 'scripts/*.mjs'], { exclude: ['**/*.spec.*'] });
  const code = sources.map((file) => readFileSync(file, 'utf8')).join('\n');
  const commands = ['@bufbuild/buf', '@nestjs/cli', '@swc/cli', '@swc/core', 'ts-proto', 'typescript'];
  const peersOfNest = ['@grpc/proto-loader', 'rxjs'];
  const isUsed = (name: string): boolean =>
    [...commands, ...peersOfNest].includes(name) || new RegExp(`'${name}['/]`).test(code);
  const listed = readFileSync('scripts/test-tools.txt', 'utf8').match(/^[^#\n].*/gm);
  expect(listed).toEqual(Object.keys(devDependencies).filter((name) => !isUsed(name)));
});
