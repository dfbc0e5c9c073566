import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { freePort } from '../support/node-process.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { waitFor } from '../support/wait.js';

const ROOT = resolve('.');
/** Size limit of a complete installation. About 40 MiB of it is the native package, which supports every platform. */
const MAX_INSTALLED_MIB = 60;

/** A program that posts on one node, reads on another, and verifies the proof locally. */
const PROGRAM = `
import { MinichainClient, prepareEntry, verifyProof } from 'minichain/client';
const [here, there] = process.argv.slice(2).map((url) => new MinichainClient(url));
const entry = prepareEntry('from another folder');
await here.submit(entry);
await there.waitFor(entry.id);
console.log(verifyProof(await there.proof(entry.id)).entry.data);
`;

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

/** Runs a command as a user would in their own folder, without this checkout's environment variables. */
function run(cwd: string, command: string, ...args: string[]): string {
  const env = Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(npm_(?!config_(registry|cafile))|NODE_OPTIONS|VITEST)/i.test(name),
    ),
  );
  const path = `${join(process.execPath, '..')}:${process.env['PATH']}`;
  return execFileSync(command, args, {
    cwd,
    // `npm ci` has just fetched the same packages from the registry.
    env: { ...env, PATH: path, npm_config_prefer_offline: 'true' },
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
  });
}

function versionOf(name: string): string {
  const { devDependencies } = JSON.parse(readFileSync('package.json', 'utf8')) as {
    devDependencies: Record<string, string>;
  };
  return devDependencies[name]!;
}

describe('minichain, installed in an empty folder', () => {
  const children: ChildProcess[] = [];
  const packed = mkdtempSync(join(tmpdir(), 'minichain-package-'));
  let tarball: string;

  beforeAll(() => {
    const name = execFileSync('npm', ['pack', '--silent', '--ignore-scripts', '--pack-destination', packed]);
    tarball = join(packed, name.toString().trim());
  });
  afterAll(() => rmSync(packed, { recursive: true }));

  afterEach(async () => {
    const ended = children.map((child) => new Promise((resolveEnd) => child.once('exit', resolveEnd)));
    for (const child of children.splice(0)) child.kill('SIGTERM');
    await Promise.all(ended);
  });

  const installed = (...args: string[]): string => {
    // A name that a user might choose. The characters # and % have a special meaning in URLs.
    const folder = join(temporaryDirectory(), 'Meine Projekte', '100%25 Müller #1?');
    mkdirSync(folder, { recursive: true });
    run(folder, 'npm', 'install', '--no-audit', '--no-fund', ...args);
    return folder;
  };

  /** Starts three nodes from the folder. @returns their URLs. */
  const startThree = async (folder: string): Promise<string[]> => {
    const ports = await Promise.all(Array.from({ length: 6 }, freePort));
    const urls: string[] = [];
    for (let n = 0; n < 3; n++) {
      const env = {
        PATH: `${join(process.execPath, '..')}:${process.env['PATH']}`,
        MINICHAIN_NODE_NODE_ID: `node-${n}`,
        MINICHAIN_NODE_HTTP_PORT: String(ports[n]),
        MINICHAIN_NODE_P2P_PORT: String(ports[n + 3]),
        MINICHAIN_NETWORK_BOOTSTRAP_NODES: n === 0 ? '' : `127.0.0.1:${ports[3]}`,
      };
      children.push(
        spawn(join(folder, 'node_modules/.bin/minichain'), ['start'], { cwd: folder, env, stdio: 'ignore' }),
      );
      urls.push(`http://127.0.0.1:${ports[n]}`);
    }
    for (const url of urls) {
      await waitFor(`${url} has two peers`, async () => {
        const { peers } = (await (await fetch(`${url}/status`)).json()) as { peers: { connected: number } };
        return peers.connected === 2;
      });
    }
    return urls;
  };

  const exchanges = async (folder: string): Promise<void> => {
    const urls = await startThree(folder);
    writeFileSync(join(folder, 'program.mjs'), PROGRAM);
    expect(run(folder, 'node', 'program.mjs', urls[0]!, urls[2]!)).toBe('from another folder\n');
    cpSync('examples/typescript', join(folder, 'examples'), { recursive: true });
    const example = ['env', `MINICHAIN_URL=${urls.join(',')}`, 'node'] as const;
    expect(run(folder, ...example, 'examples/post-and-prove.mts', 'by an example')).toContain('"by an example"');
    run(folder, ...example, 'examples/audit-log.mts', 'check');
    expect((await fetch(`${urls[1]}/`)).status).toBe(200);
    expect((await fetch(`${urls[1]}/docs/swagger-ui-bundle.js`)).status).toBe(200);
    // `play` reads a file from the package, and starts nodes by the path of the launcher.
    expect(run(folder, 'node_modules/.bin/minichain', 'play', 'start')).toContain('connected');
  };

  it.each([[], ['--ignore-scripts']])(
    'runs nodes and the client when installed from the package with npm install %s',
    async (...flags) => {
      const folder = installed(...flags, tarball);
      await exchanges(folder);
      const mebibytes = Number(run(folder, 'du', '-sm', 'node_modules').split('\t')[0]);
      expect(mebibytes).toBeLessThan(MAX_INSTALLED_MIB);
      // The package must not replace the project's Node.js, and must not install telemetry.
      expect(readdirSync(join(folder, 'node_modules/.bin'))).toEqual(['minichain']);
      expect(readdirSync(join(folder, 'node_modules'))).not.toContain('@scarf');
    },
  );

  it('has types that strict projects of all kinds compile against', () => {
    const folder = installed(tarball);
    // The Node.js types are optional, and extend the package's types when present.
    run(folder, 'npm', 'install', '--no-audit', '--no-fund', `@types/node@${versionOf('@types/node')}`);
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

  it('can be installed globally', () => {
    const prefix = temporaryDirectory();
    run(prefix, 'npm', 'install', '-g', '--prefix', prefix, tarball);
    const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string };
    expect(run(prefix, join(prefix, 'bin/minichain'), '--version')).toBe(`${version}\n`);
  });

  it('runs nodes and the client when installed from a git URL', async () => {
    const clone = join(temporaryDirectory(), 'minichain');
    run(ROOT, 'git', 'clone', '--quiet', '--depth=1', pathToFileURL(ROOT).href, clone);
    await exchanges(installed(`git+file://${clone}`));
  });
});
