// @build program
import { execFile } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  cpSync,
  globSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeEach, describe, expect, it } from 'vitest';
import { freePort } from '../test/support/free-port.js';
import { temporaryDirectory } from '../test/support/temp-dir.js';

const ROOT = join(import.meta.dirname, '..');

/** Reports each file of the bundle that is compiled, and what became of its saved code. */
const SPY = `
  const vm = process.getBuiltinModule('node:vm');
  vm.Script = class extends vm.Script {
    constructor(source, options) {
      super(source, options);
      const cache = options.cachedData === undefined ? 'none' : this.cachedDataRejected ? 'rejected' : 'used';
      console.error('compiled', cache, options.filename);
    }
  };
  process.getBuiltinModule('node:module').syncBuiltinESMExports();`;

interface Run {
  readonly stdout: string;
  readonly files: readonly URL[];
  readonly caches: readonly string[];
}

let cache: string;

beforeEach(() => void (cache = temporaryDirectory()));

async function run(
  args: readonly string[],
  root = ROOT,
  env: NodeJS.ProcessEnv = { NODE_COMPILE_CACHE: cache },
): Promise<Run> {
  const spy = `--import=data:text/javascript,${encodeURIComponent(SPY)}`;
  const words = [spy, join(root, 'scripts/minichain.mjs'), ...args];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, words, { env }).catch(
    (failure: unknown) => failure as { stdout: string; stderr: string },
  );
  const reports = [...stderr.matchAll(/^compiled (\w+) (.*)$/gm)];
  const caches = [...new Set(reports.map(([, outcome]) => outcome!))];
  return { stdout, files: reports.map(([, , url]) => new URL(url!)), caches };
}

function sourcesOf(file: URL): string[] {
  const [map] = globSync(`${file.pathname.split('/').at(-1)}.map`, { cwd: join(ROOT, 'dist/bundle') });
  if (map === undefined) return [];
  return (JSON.parse(readFileSync(new URL(map, file), 'utf8')) as { sources: string[] }).sources;
}

/** Returns an installation whose bundle has only the loader. */
function copyLoader(): string {
  const copy = temporaryDirectory();
  mkdirSync(join(copy, 'dist/bundle'), { recursive: true });
  for (const path of ['package.json', 'scripts', 'dist/bundle/main.js']) {
    cpSync(join(ROOT, path), join(copy, path), { recursive: true });
  }
  return copy;
}

const savedFiles = (): string[] => globSync('*/minichain-*', { cwd: cache }).map((name) => join(cache, name));

describe('a command', () => {
  it('loads no other command, and none of the libraries of a node', async () => {
    const { files } = await run(['status', '--url', `http://127.0.0.1:${await freePort()}`]);
    const sources = files.flatMap(sourcesOf);
    const commands = sources.flatMap((source) => /\/src\/.*\/commands\/(.*)/.exec(source)?.[1] ?? []);
    expect(commands.toSorted()).toEqual(['help.ts', 'status.ts']);
    expect(sources.filter((source) => /node_modules\/(zod|@nestjs|@grpc|fastify)\//.test(source))).toEqual([]);
  });
});

describe('the code cache', () => {
  it('is filled by concurrent starts, and then used', async () => {
    const firsts = await Promise.all([1, 2, 3].map(() => run(['--help'])));
    const later = await run(['--help']);
    expect(later.caches).toEqual(['used']);
    expect(later.stdout).toContain('Usage: minichain');
    for (const { stdout } of firsts) expect(stdout).toBe(later.stdout);
    expect(savedFiles()).toHaveLength(later.files.length);
  });

  it('serves files that are imported after the heap has been limited', async () => {
    const { files: beforeLimit } = await run(['certs', '--help']);
    const args = (): string[] => ['certs', '--nodes', 'node-1', '--out', temporaryDirectory()];
    await run(args());
    const { files, caches } = await run(args());
    expect(files.length).toBeGreaterThan(beforeLimit.length);
    expect(caches).toEqual(['used']);
  });

  it.each([
    ['damaged', (bytes: Buffer) => bytes.fill(0xff, bytes.length >> 1)],
    ['empty', () => Buffer.alloc(0)],
  ])('replaces %s files', async (_, spoil) => {
    const { stdout } = await run(['status', '--help']);
    for (const file of savedFiles()) writeFileSync(file, spoil(readFileSync(file)));
    expect(await run(['status', '--help'])).toMatchObject({ stdout, caches: ['none'] });
    expect(await run(['status', '--help'])).toMatchObject({ stdout, caches: ['used'] });
  });

  // Only root can give a file away.
  it.runIf(process.geteuid?.() === 0)("ignores another user's files", async () => {
    await run(['status', '--help']);
    for (const file of savedFiles()) chownSync(file, 1, statSync(file).gid);
    expect((await run(['status', '--help'])).caches).toEqual(['none']);
  });

  it('is not needed if its folder cannot be created', async () => {
    cache = join(cache, 'file');
    writeFileSync(cache, '');
    expect(await run(['status', '--help'])).toMatchObject({
      stdout: expect.stringContaining('Usage: minichain status'),
      caches: ['none'],
    });
  });

  it('notices an edit that keeps the length of a file', async () => {
    const copy = copyLoader();
    for (const word of ['one', 'two']) {
      writeFileSync(join(copy, 'dist/bundle/program.js'), `console.log('${word}')`);
      expect((await run([], copy)).stdout).toBe(`${word}\n`);
    }
  });

  it("drops the code of earlier builds, and keeps another installation's", async () => {
    const { files } = await run(['status', '--help']);
    const copy = copyLoader();
    for (const chunk of ['a-1.js', 'a-2.js', 'a-3.js']) {
      writeFileSync(join(copy, 'dist/bundle/program.js'), `require('./${chunk}')`);
      writeFileSync(join(copy, 'dist/bundle', chunk), '');
      await run([], copy);
      rmSync(join(copy, 'dist/bundle', chunk));
    }
    expect(savedFiles()).toHaveLength(files.length + 2);
  });

  it.skipIf(process.platform === 'win32')('leaves no draft if it cannot be written', async () => {
    const words = ['-c', 'ulimit -f 0 && exec "$@"', 'sh', process.execPath, join(ROOT, 'scripts/minichain.mjs'), '-V'];
    const { stderr } = await promisify(execFile)('sh', words, { env: { NODE_COMPILE_CACHE: cache } });
    expect(stderr).toBe('');
    expect(savedFiles()).toEqual([]);
  });
});

describe.skipIf(process.platform === 'win32')("the code cache's default folder", () => {
  const runByDefault = (): Promise<Run> => run(['status', '--help'], ROOT, { TMPDIR: cache });
  const folders = (): string[] => readdirSync(cache).map((name) => join(cache, name));

  it('is closed to other users', async () => {
    await runByDefault();
    expect((await runByDefault()).caches).toEqual(['used']);
    expect(folders().map((folder) => statSync(folder).mode & 0o777)).toEqual([0o700]);
  });

  it.runIf(process.geteuid?.() === 0)('is not used if another user has created it', async () => {
    const { stdout } = await runByDefault();
    for (const folder of folders()) chownSync(folder, 1, 1);
    expect(await runByDefault()).toMatchObject({ stdout, caches: ['none'] });
  });

  it('is not used if other users can write to it', async () => {
    const { stdout } = await runByDefault();
    for (const folder of folders()) chmodSync(folder, 0o777);
    expect(await runByDefault()).toMatchObject({ stdout, caches: ['none'] });
  });

  it.each([
    ['below a file', join(process.execPath, 'tmp')],
    ['on a file system that allows no new folders', '/proc'],
  ])('is not needed if the temporary folder is %s', async (_, TMPDIR) => {
    const { stdout } = await run(['status', '--help'], ROOT, { TMPDIR });
    expect(stdout).toContain('Usage: minichain status');
  });
});

it('a stack trace names the line of the source', async () => {
  const fault = 'process.stdout.write = () => { throw new Error("fault") }';
  const words = [`--import=data:text/javascript,${fault}`, join(ROOT, 'scripts/minichain.mjs'), '--version'];
  const line = readFileSync(join(ROOT, 'src/run-cli.ts'), 'utf8').split('writeOut:')[0]!.split('\n').length;
  for (const _ of ['compiled', 'saved']) {
    const running = promisify(execFile)(process.execPath, words, { env: { NODE_COMPILE_CACHE: cache } });
    await expect(running).rejects.toMatchObject({ stderr: expect.stringContaining(`/src/run-cli.ts:${line}:`) });
  }
});
