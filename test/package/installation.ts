import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { freePort } from '../support/free-port.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { waitFor } from '../support/wait.js';

/** Size limit of a complete installation. About 67 MiB of it is the native packages, which support every platform. */
const MAX_INSTALLED_MIB = 87;

/** A program that posts on one node, reads on another, and verifies the proof locally. */
const PROGRAM = `
import { MinichainClient, prepareEntry, verifyProof } from 'minichain/client';
const [here, there] = process.argv.slice(2).map((url) => new MinichainClient(url));
const entry = prepareEntry('from another folder');
await here.submit(entry);
await there.waitFor(entry.id);
console.log(verifyProof(await there.proof(entry.id)).entry.data);
`;

/** Runs a command as a user would in their own folder, without this checkout's environment variables. */
export function run(cwd: string, command: string, ...args: string[]): string {
  const env = Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(npm_(?!config_(registry|cafile))|NODE_OPTIONS|NODE_ENV|VITEST)/i.test(name),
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

/** Builds what has changed, and packs it. @returns the path of the tarball. */
export function pack(destination: string): string {
  run('.', process.execPath, 'scripts/build.mjs', 'all');
  const name = execFileSync('npm', ['pack', '--silent', '--ignore-scripts', '--pack-destination', destination]);
  return join(destination, name.toString().trim());
}

export function installed(...args: string[]): string {
  // A name that a user might choose. The characters # and % have a special meaning in URLs.
  const folder = join(temporaryDirectory(), 'Meine Projekte', '100%25 Müller #1?');
  mkdirSync(folder, { recursive: true });
  run(folder, 'npm', 'install', '--no-audit', '--no-fund', ...args);
  return folder;
}

export function expectSmallFootprint(folder: string): void {
  const mebibytes = Number(run(folder, 'du', '-sm', 'node_modules').split('\t')[0]);
  expect(mebibytes).toBeLessThan(MAX_INSTALLED_MIB);
  // The package must not replace the project's Node.js, and must not install telemetry.
  expect(readdirSync(join(folder, 'node_modules/.bin'))).toEqual(['minichain']);
  expect(readdirSync(join(folder, 'node_modules'))).not.toContain('@scarf');
}

/** Starts three nodes from the folder. @returns their URLs. */
async function startThree(folder: string): Promise<string[]> {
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
    const child = spawn(join(folder, 'node_modules/.bin/minichain'), ['start'], { cwd: folder, env, stdio: 'ignore' });
    const exited = once(child, 'exit');
    onTestFinished(async () => {
      child.kill('SIGTERM');
      await exited;
    });
    urls.push(`http://127.0.0.1:${ports[n]}`);
  }
  for (const url of urls) {
    await waitFor(`${url} has two peers`, async () => {
      const { peers } = (await (await fetch(`${url}/status`)).json()) as { peers: { connected: number } };
      return peers.connected === 2;
    });
  }
  return urls;
}

export async function expectToWork(folder: string): Promise<void> {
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
}
