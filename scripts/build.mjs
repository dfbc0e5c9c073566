/**
 * Builds what has changed since the last time.
 *   npm run build               the program, its pages and their bill of materials
 *   node scripts/build.mjs all  these, and what else the package has
 *   npm run build:tab           minichain.html, which is not part of the package
 */
import './check-node.mjs';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath, pathToFileURL } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const stamps = join(root, 'node_modules/.cache/minichain-build.json');
/** Tests, generated code, and editors' swap and backup files. */
const NOT_AN_INPUT = /\.spec\.tsx?$|\/generated\/|\/[.#][^/]*$|~$/;

/**
 * The build targets, in dependency order. `inputs` lists files and folders; the target is rebuilt when any of them
 * changes. A target waits for those that it `needs`, and for those in `after` if they are being built too.
 */
const TARGETS = {
  protocol: {
    title: 'the peer protocol',
    inputs: ['proto', 'buf.yaml', 'buf.gen.yaml', 'package-lock.json'],
    outputs: ['src/node/core/peers/generated/descriptors.binpb'],
    commands: [
      'buf generate',
      'buf build --as-file-descriptor-set --exclude-source-info -o src/node/core/peers/generated/descriptors.binpb',
    ],
  },
  kernel: {
    title: 'the mining kernel',
    inputs: ['src/node/core/miner/kernel/assembly', 'scripts/build-kernel.mjs', 'package-lock.json'],
    outputs: ['src/node/core/miner/kernel/generated'],
    commands: ['node scripts/build-kernel.mjs'],
  },
  program: {
    title: 'the program',
    needs: ['protocol', 'kernel'],
    inputs: [
      'src',
      'proto',
      'scripts/bundle.mjs',
      'scripts/patch.mjs',
      'scripts/memory-settings.mjs',
      'scripts/licences.mjs',
      'scripts/licences',
      'nest-cli.json',
      '.swcrc',
      'package-lock.json',
    ],
    except: /^src\/(page|log\/page|playground\/(learn|tab|\w+\/page|class\/phones)|consensus\/browser)\//,
    outputs: ['dist/bundle', 'dist/client/node.js', 'dist/swagger-ui'],
    // `nest build` does not remove stale output.
    removes: (name) => !['page', 'phones', 'auditor', 'tab'].includes(name),
    commands: ['nest build --path tsconfig.build.json', 'node scripts/bundle.mjs'],
  },
  page: {
    title: 'the web page',
    needs: ['protocol'],
    inputs: ['src/page', 'src/client', 'src/common', 'src/consensus', 'src/log', 'src/playground', 'package-lock.json'],
    except: /^src\/(playground\/tab|log\/(node|cli))\//,
    outputs: ['dist/page', 'dist/auditor/verify.html', 'dist/auditor/LICENSES.md'],
    commands: [
      'vite build --config src/page/vite.config.ts --logLevel warn',
      'node scripts/compress-page.mjs page',
      'node scripts/build-verifier.mjs',
    ],
  },
  phone: {
    title: 'the page for phones',
    needs: ['kernel'],
    inputs: [
      'src/playground/class/phones',
      'src/page/styles',
      'src/page/language',
      'src/common',
      'src/node/core/miner/kernel/assembly',
      'package-lock.json',
    ],
    outputs: ['dist/phones'],
    commands: [
      'vite build --config src/playground/class/phones/vite.config.ts --logLevel warn',
      'node scripts/compress-page.mjs phones',
    ],
  },
  client: {
    title: 'the client library',
    needs: ['program'],
    inputs: ['src', 'scripts/client-types.mjs', 'package-lock.json'],
    except: /^src\/(page|log\/page|playground\/(learn|tab|\w+\/page|class\/phones))\//,
    outputs: ['dist/client/browser.js', 'dist/client/types'],
    commands: [
      'vite build --config src/client/browser.vite.config.ts --logLevel warn',
      'tsc -p src/client',
      'node scripts/client-types.mjs',
    ],
  },
  tab: {
    title: 'minichain.html',
    needs: ['protocol', 'kernel'],
    inputs: [
      'src',
      'proto',
      'scripts/build-kernel.mjs',
      'scripts/licences.mjs',
      'scripts/licences',
      'LICENSE',
      'tsconfig.json',
      'package.json',
      'package-lock.json',
    ],
    outputs: ['dist/tab/minichain.html'],
    commands: ['node src/playground/tab/build/main.ts'],
  },
  sbom: {
    title: 'the bill of materials',
    needs: ['program', 'page', 'phone'],
    after: ['client'],
    inputs: [
      'dist/bundle',
      'dist/page',
      'dist/auditor',
      'dist/phones',
      'dist/client',
      'scripts/sbom.mjs',
      'package.json',
    ],
    outputs: ['dist/sbom.cdx.json'],
    commands: ['node scripts/sbom.mjs'],
  },
};

/**
 * Builds the named targets and their dependencies, skipping any that are up to date. Independent targets are built at
 * the same time. Exits the process on failure.
 */
export async function build(...names) {
  checkSetup();
  const built = readStamps();
  const wanted = new Set(names.flatMap(needsOf));
  const builds = new Map();
  for (const [name, { needs = [], after = [] }] of Object.entries(TARGETS)) {
    if (!wanted.has(name)) continue;
    const earlier = Promise.all([...needs, ...after].map((other) => builds.get(other)));
    builds.set(
      name,
      earlier.then(() => buildTarget(name, built)),
    );
  }
  // Wait for all targets even after a failure, because exiting would leave their tools running.
  const failure = (await Promise.allSettled(builds.values())).find(({ status }) => status === 'rejected');
  if (failure !== undefined) stop(`the build failed: ${failure.reason.message}`);
  linkCommand();
}

async function buildTarget(name, built) {
  const target = TARGETS[name];
  const stamp = stampOf(target);
  if (built[name] === stamp && target.outputs.every((path) => existsSync(join(root, path)))) return;
  process.stderr.write(`building ${target.title} ...\n`);
  if (target.removes !== undefined) clean(target.removes);
  for (const command of target.commands) await run(command);
  built[name] = stamp;
  mkdirSync(join(stamps, '..'), { recursive: true });
  writeFileSync(stamps, JSON.stringify(built));
}

/** Reports whether a source of the program or its pages has changed since they were built. */
export function isOutdated() {
  const built = readStamps();
  return ['program', 'page', 'phone'].some((name) => built[name] !== stampOf(TARGETS[name]));
}

function readStamps() {
  return existsSync(stamps) ? JSON.parse(readFileSync(stamps, 'utf8')) : {};
}

function needsOf(name) {
  return [...(TARGETS[name].needs ?? []).flatMap(needsOf), name];
}

/** Returns a hash that changes whenever one of the target's input files changes. */
function stampOf({ inputs, except }) {
  const hash = createHash('sha256');
  const note = (path) => {
    const { mtimeMs, size } = statSync(join(root, path));
    hash.update(`${path} ${mtimeMs} ${size}\n`);
  };
  for (const path of inputs) {
    if (!statSync(join(root, path)).isDirectory()) {
      note(path);
      continue;
    }
    for (const entry of readdirSync(join(root, path), { recursive: true, withFileTypes: true })) {
      const file = join(entry.parentPath, entry.name).slice(root.length).replaceAll('\\', '/');
      if (entry.isFile() && !NOT_AN_INPUT.test(file) && !except?.test(file)) note(file);
    }
  }
  return hash.digest('hex');
}

function clean(removes) {
  const dist = join(root, 'dist');
  const names = existsSync(dist) ? readdirSync(dist).filter(removes) : [];
  for (const name of names) rmSync(join(dist, name), { recursive: true });
}

async function run(command) {
  // By default buf uses the home directory, which may belong to another user.
  const cache = join(root, 'node_modules/.cache/buf');
  const env = { ...process.env, BUF_CACHE_DIR: cache, BUF_CONFIG_DIR: cache };
  const path = Object.keys(env).find((name) => name.toUpperCase() === 'PATH') ?? 'PATH';
  env[path] = `${join(root, 'node_modules/.bin')}${delimiter}${env[path] ?? ''}`;
  const tool = spawn(command, { cwd: root, env, shell: true, stdio: ['ignore', 'ignore', 'pipe'] });
  // A tool's messages are printed in one piece, so that they do not mix with those of another.
  const [[status], messages] = await Promise.all([once(tool, 'close'), text(tool.stderr)]);
  process.stderr.write(messages.replace(/^Successfully compiled.*\n/m, ''));
  if (status !== 0) throw new Error(command);
}

/**
 * Links the command into node_modules/.bin, so that npx finds it in a checkout as it does in an installation.
 */
function linkCommand() {
  const link = join(root, 'node_modules/.bin/minichain');
  if (process.platform === 'win32' || existsSync(link)) return;
  rmSync(link, { force: true });
  symlinkSync('../../scripts/minichain.mjs', link);
}

function checkSetup() {
  // Vite treats # and ? in a path as URL syntax. The built files are not affected.
  if (/[#?]/.test(root)) stop(`the pages cannot be built in a folder with # or ? in its path: rename ${root}`);
  // The dev container leaves an empty node_modules on the host.
  if (!existsSync(join(root, 'node_modules/.bin'))) stop(`the packages are not installed: run \`npm ci\` in ${root}`);
  if (['buf', 'nest', 'asc'].every((tool) => existsSync(join(root, 'node_modules/.bin', tool)))) return;
  const why = 'NODE_ENV=production and --omit=dev leave them out';
  stop(`the packages that build minichain are not installed (${why}): run \`npm ci --include=dev\` in ${root}`);
}

function stop(message) {
  process.stderr.write(`minichain: ${message}\n`);
  process.exit(1);
}

if (process.argv[1] !== undefined && import.meta.url === pathToFileURL(process.argv[1]).href) {
  const [name] = process.argv.slice(2);
  if (name === 'all') await build(...Object.keys(TARGETS).filter((target) => target !== 'tab'));
  else await build(...(name === undefined ? ['program', 'page', 'phone', 'sbom'] : process.argv.slice(2)));
}
