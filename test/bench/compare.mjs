// npm run bench:compare -- OLD NEW: compares two files written by `npm run bench -- --json FILE`.
import { readFileSync } from 'node:fs';
import { readOptions, stop } from '../support/options.mjs';
import { compareResults, readResults } from './compare-reports.ts';

const USAGE = `npm run bench:compare [-- OLD NEW]
  OLD, NEW: files that npm run bench -- --json FILE has written`;
const { positionals } = readOptions(USAGE, { allowPositionals: true });
if (positionals.length !== 2) stop(`expected two files, got ${positionals.length}`, USAGE);

const [before, after] = positionals.map((file) => {
  try {
    return readResults(readFileSync(file, 'utf8'));
  } catch (error) {
    return stop(`cannot read ${file}: ${error.code === 'ENOENT' ? 'there is no such file' : error.message}`, USAGE);
  }
});
console.log(compareResults(before, after).join('\n'));
