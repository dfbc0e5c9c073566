// npm run bench [-- name ...]: compiles the sources and benchmarks into .bench/, and runs each benchmark in its own
// process. Exits with 1 if a value exceeds the limit that the project promises.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus, totalmem } from 'node:os';
import { fileURLToPath } from 'node:url';
import { build, compile } from '../support/compile.mjs';
import { readOptions, stop } from '../support/options.mjs';

const SUPPORT = new Set([
  'report',
  'resident-memory',
  'bare-server',
  'class-phones',
  'compare-reports',
  'interruption',
  'post-rate',
  'stalls-client',
  'stalls-lab',
  'stalls-messages',
  'stalls-requests',
  'stalls-crowded',
  'stalls-signed',
  'stall-watch',
]);
/** Benchmarks that take minutes and run only when named. */
const LONG = new Set([
  'attacks',
  'backlog',
  'class',
  'coins',
  'everyday',
  'faults',
  'final',
  'final-networks',
  'final-soak',
  'growth',
  'history',
  'light-wallet',
  'measure',
  'private-records',
  'scaling',
  'soak',
]);
const all = readdirSync(new URL('.', import.meta.url))
  .filter((file) => file.endsWith('.ts') && !file.endsWith('.spec.ts'))
  .map((file) => file.slice(0, -3))
  .filter((name) => !SUPPORT.has(name));
const NEEDS_BROWSER = new Set(['page', 'busy-page', 'tab']);
const short = all.filter((name) => !LONG.has(name) && !NEEDS_BROWSER.has(name));
const USAGE = `npm run bench [-- [--json FILE] [--seconds N] name ...]
  names: ${short.join(', ')}; by default all of these
  only when named: ${all.filter((name) => !short.includes(name)).join(', ')}
  --json FILE  also writes the results there, for npm run bench:compare
  --seconds N  how long the class lasts (by default 600), or a turn of final (3)`;
const { values, positionals } = readOptions(USAGE, {
  allowPositionals: true,
  options: { json: { type: 'string' }, seconds: { type: 'string' } },
});
const wanted = positionals.length > 0 ? positionals : short;
const unknown = wanted.filter((name) => !all.includes(name));
if (unknown.length > 0) stop(`no benchmark ${unknown.join(', ')}`, USAGE);
if (values.seconds !== undefined) {
  if (!/^[1-9]\d{0,4}$/.test(values.seconds))
    stop(`--seconds must be a whole number from 1, got ${values.seconds}`, USAGE);
  process.env.BENCH_SECONDS = values.seconds;
}

const machine = {
  cores: availableParallelism(),
  processor: cpus()[0]?.model ?? 'unknown',
  memoryMiB: Math.round(totalmem() / 2 ** 20),
  node: process.version,
};
const benchmarks = [];
/** Writes the results so far. Called after each benchmark, so that a failure does not lose earlier results. */
function save() {
  if (values.json === undefined) return;
  const results = { kind: 'minichain-bench', date: new Date().toISOString(), machine, benchmarks };
  try {
    writeFileSync(values.json, `${JSON.stringify(results, undefined, 2)}\n`);
  } catch (error) {
    stop(`cannot write the results: ${error.message}`, USAGE);
  }
}
save();

const runOne = fileURLToPath(new URL('run-one.mjs', import.meta.url));
build();
if (wanted.includes('tab')) build('build:tab');
if (wanted.includes('light-wallet')) build('build:client');
const output = compile(['test/bench', 'test/sim', 'test/web'], '.bench');

/** @returns {Promise<import('./report.js').Report>} */
async function run(name) {
  const child = spawn(process.execPath, [runOne, `${output}/test/bench/${name}.js`], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  // Forward signals, so that the benchmark can stop its own child processes before it exits.
  const forward = (signal) => void child.kill(signal);
  process.on('SIGINT', forward).on('SIGTERM', forward);
  let text = '';
  child.stdout.setEncoding('utf8').on('data', (chunk) => (text += chunk));
  const [code, signal] = await once(child, 'close');
  process.off('SIGINT', forward).off('SIGTERM', forward);
  if (code !== 0) {
    console.error(`the benchmark ${name} exited with ${signal ?? `code ${code}`}`);
    process.exit(code ?? 1);
  }
  return JSON.parse(text.slice(text.lastIndexOf('\n@') + 2));
}

const digits = (value) =>
  value >= 100 ? Math.round(value).toLocaleString('en') : Number(value.toPrecision(3)).toString();
for (const name of wanted) {
  if (LONG.has(name)) console.error(`\n${name} takes several minutes`);
  const report = await run(name);
  benchmarks.push({ id: name, ...report });
  save();
  console.log(`\n${report.name}`);
  for (const { label, value, unit, ratio, limit, note } of report.rows) {
    const compared = ratio === undefined ? '' : `  ratio ${digits(ratio)}`;
    const verdict = value > limit ? `  ABOVE THE LIMIT of ${limit}` : '';
    if (verdict !== '') process.exitCode = 1;
    console.log(
      `  ${label.padEnd(58)} ${digits(value).padStart(12)} ${unit.padEnd(10)}${compared}${verdict}${note === undefined ? '' : `  (${note})`}`,
    );
  }
}
