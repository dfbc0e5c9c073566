import { cpSync, existsSync, globSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { fencesOf } from '../support/manual.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { expectSmallFootprint, expectToWork, installed, pack, run } from './installation.js';

const ROOT = resolve('.');

const TYPED = `
import { MinichainClient, MinichainError, prepareEntry, trustHeaders, verifyProof, type FeedEvent } from 'minichain/client';
// Declaration files name the types of these.
export const { body } = prepareEntry('a');
export const { tree } = trustHeaders([]);
export const proven = (proof: string) => verifyProof(proof).entry;
const client = new MinichainClient('http://localhost:8091');
export const height: number = (await client.status()).height;
export const at: number = verifyProof(await client.proof(prepareEntry('a').id)).block.height;
export const depth = (event: FeedEvent): number | undefined => (event.type === 'tip' ? event.reorg?.depth : undefined);
export const code = (error: unknown): string | undefined => (error instanceof MinichainError ? error.code : undefined);
// @ts-expect-error: no such parameter
void client.chain({ form: 1 });
`;

/** Source file for a package without "type": "module". */
const COMMON = `
import { prepareEntry, type Proven } from 'minichain/client';
export const hexOf = ({ entry }: Proven): string | undefined => entry?.bytes.toString('hex');
console.log(prepareEntry('a').id.length);
`;

function versionOf(name: string): string {
  const { devDependencies } = JSON.parse(readFileSync('package.json', 'utf8')) as {
    devDependencies: Record<string, string>;
  };
  return devDependencies[name]!;
}

describe('minichain, installed in an empty folder', () => {
  const packed = mkdtempSync(join(tmpdir(), 'minichain-package-'));
  let tarball: string;

  beforeAll(() => {
    tarball = pack(packed);
  });
  afterAll(() => rmSync(packed, { recursive: true }));

  it('runs nodes and the client when installed from the package', async () => {
    const folder = installed(tarball);
    await expectToWork(folder);
    expectSmallFootprint(folder);
  });

  it('has the files that scripts/copy-package.mjs puts into the image', () => {
    const [unpacked, copied] = [temporaryDirectory(), temporaryDirectory()];
    run(unpacked, 'tar', '-xzf', tarball, '--strip-components=1');
    run(ROOT, process.execPath, 'scripts/copy-package.mjs', copied);
    // npm packs the source map of a module in a listed folder, although `files` excludes all maps.
    const filesIn = (folder: string): string[] =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' })
        .filter((file) => !file.endsWith('kernel.js.map'))
        .toSorted();
    expect(filesIn(copied)).toEqual(filesIn(unpacked));
  });

  it('has types that strict projects of all kinds compile against', () => {
    // The Node.js types are optional, and extend the package's types when present.
    const folder = installed(tarball, `@types/node@${versionOf('@types/node')}`);
    // Check the package's declarations, but not those that ship with TypeScript.
    const checks = { strict: true, skipLibCheck: false, skipDefaultLibCheck: true };
    const strict = { ...checks, declaration: true, target: 'es2024', outDir: 'out' };
    const browser = { ...strict, types: [], lib: ['es2024', 'dom', 'dom.iterable'] };
    const server = { ...strict, types: ['node'], lib: ['es2024'] };
    writeFileSync(join(folder, 'module.mts'), TYPED);
    writeFileSync(join(folder, 'common.ts'), COMMON);
    cpSync('examples/typescript', join(folder, 'examples'), { recursive: true });
    const projects = [
      { files: ['module.mts'], compilerOptions: { ...browser, module: 'esnext', moduleResolution: 'bundler' } },
      { include: ['module.mts', 'examples'], compilerOptions: { ...server, module: 'nodenext' } },
      { files: ['common.ts'], compilerOptions: { ...server, module: 'node16' } },
      { files: ['common.ts'], compilerOptions: { ...server, module: 'commonjs' } },
    ];
    for (const project of projects) {
      writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(project));
      expect([project, run(folder, join(ROOT, 'node_modules/.bin/tsc'), '-p', folder)]).toEqual([project, '']);
    }
    expect(run(folder, 'node', 'out/common.js')).toBe('64\n');
  });

  describe('globally', () => {
    const prefix = join(packed, 'global');
    const root = join(prefix, 'lib/node_modules/minichain');
    const minichain = (...args: string[]): string => run(prefix, join(prefix, 'bin/minichain'), ...args);
    const read = (path: string): string => readFileSync(join(root, path), 'utf8');
    const missing = (paths: readonly string[]): string[] => paths.filter((path) => !existsSync(join(root, path)));

    beforeAll(() => void run(packed, 'npm', 'install', '-g', '--no-audit', '--prefix', prefix, tarball));

    it('can be installed globally', () => {
      const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string };
      expect(minichain('--version')).toBe(`${version}\n`);
    });

    it('hands out the course and checks a node, but has no solution', () => {
      const folder = join(temporaryDirectory(), 'course');
      minichain('assignment', 'own-node', '--out', folder);
      expect(readdirSync(folder).sort()).toEqual(['MyNode.java', 'README.md', 'my_node.mjs', 'my_node.py']);
      cpSync('test/own-node/solution.py', join(folder, 'my_node.py'));
      const report = run(
        folder,
        join(prefix, 'bin/minichain'),
        'assignment',
        'own-node',
        '--mark',
        'python3 my_node.py',
      );
      expect(report).toContain('passes all 15 stages');
      expect(globSync('**/*.py', { cwd: root }).filter((path) => read(path).includes('def switch_to('))).toEqual([]);
    });

    it('has the files that `help files` names, in the folder that it names', () => {
      const paths = minichain('help', 'files')
        .split(`${root}/\n`)[1]!
        .match(/(?<=^ +)\S+/gm)!;
      expect(paths).toContain('deploy/grafana/dashboards');
      expect(missing(paths)).toEqual([]);
    });

    it('has the whole manual, and every page that a message names', () => {
      const code = globSync('dist/bundle/*.js', { cwd: root }).map(read).join('');
      const named = code.match(/(?<!\/)docs\/[a-z/-]+\.md/g)!;
      expect(
        missing([...named, ...globSync(['docs/**', 'examples/tlog/go.*', 'src/{consensus,log}/**/*.md'])]),
      ).toEqual([]);
    });

    it('has the files that the members guide links to and copies', () => {
      const links = read('docs/log/members.md').match(/(?<=\]\()(?!http)[^)#]+/g)!;
      expect(missing(links.map((link) => join('docs/log', link)))).toEqual([]);
      const lines = fencesOf('docs/log/members.md').flatMap(({ text }) => text.split('\n'));
      const copy = lines.find((line) => line.includes('/etc/systemd/system/'))!.replace('/etc/systemd/system/', '.');
      const units = temporaryDirectory();
      run(units, 'env', `npm_config_prefix=${prefix}`, 'sh', '-c', copy);
      expect(readdirSync(units)).toEqual(['minichain.service']);
    });

    it('has a bill of materials with the packages of the program and of the pages', () => {
      const bom = JSON.parse(read('dist/sbom.cdx.json')) as {
        bomFormat: string;
        components: { name: string; purl: string }[];
      };
      const purls = bom.components.map(({ purl }) => purl);
      expect([bom.bomFormat, new Set(purls).size]).toEqual(['CycloneDX', purls.length]);
      expect(purls).toContain(`pkg:npm/%40grpc/grpc-js@${versionOf('@grpc/grpc-js')}`);
      // The source maps are an independent record of what was bundled.
      const mapped = globSync('dist/bundle/*.map')
        .flatMap((map) => (JSON.parse(readFileSync(map, 'utf8')) as { sources: string[] }).sources)
        .flatMap((source) => /.*node_modules\/((@[^/]+\/)?[^/]+)/.exec(source)?.[1] ?? [])
        // The maps of two packages point outside their own folders.
        .filter((name) => !['src', '@js-sdsl/.build-data'].includes(name));
      expect(mapped).toContain('@nestjs/core');
      const names = new Set(bom.components.map(({ name }) => name));
      const unbundled = ['swagger-ui-dist', 'better-sqlite3', 'sodium-native', 'require-addon'];
      expect([...mapped, 'preact', ...unbundled].filter((name) => !names.has(name))).toEqual([]);
      expect(names).not.toContain('vitest');
    });
  });
});
