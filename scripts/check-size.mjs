/**
 * Compares the source of each room of src with its budget: lines of .ts and .tsx that are not blank, without specs and
 * generated code. If a change needs more, it raises a number here, and its commit says why. Checks of input, limits and
 * recovery are no place to save.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

const BUDGETS = {
  consensus: 4_370,
  node: 26_790,
  client: 2_540,
  cli: 6_420,
  page: 6_520,
  playground: 10_530,
  common: 650,
  programs: 230,
};

const isCounted = (path) => /\.tsx?$/.test(path) && !/\.spec\.ts$|\/generated\//.test(path);
const files = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard', 'src'], {
  encoding: 'utf8',
});
const lines = new Map(Object.keys(BUDGETS).map((room) => [room, 0]));
for (const path of new Set(files.split('\n').filter((path) => isCounted(path) && existsSync(path)))) {
  const [, room, inRoom] = path.split('/');
  const name = inRoom === undefined ? 'programs' : room;
  const count = readFileSync(path, 'utf8')
    .split('\n')
    .filter((line) => line.trim() !== '').length;
  lines.set(name, (lines.get(name) ?? 0) + count);
}

const isOver = ([room, count]) => count > (BUDGETS[room] ?? 0);
for (const [room, count] of lines) {
  const budget = BUDGETS[room] ?? 0;
  console.log(
    `${room.padEnd(10)} ${String(count).padStart(6)} of ${budget}${count > budget ? `: ${count - budget} too many` : ''}`,
  );
}
console.log(`${'all'.padEnd(10)} ${String([...lines.values()].reduce((sum, count) => sum + count)).padStart(6)}`);
if ([...lines].some(isOver)) {
  console.error('Take away what the change makes needless, or raise the budget in scripts/check-size.mjs and say why.');
  process.exit(1);
}
