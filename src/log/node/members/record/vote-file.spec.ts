import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { VoteFile, type KeptVotes } from './vote-file.js';

const genesis = 'ab'.repeat(32);
let path: string;

function recordOf(round: number): KeptVotes {
  const final = { round, hash: genesis, votes: [] };
  return { genesis, lists: [['acme']], own: [], certified: final, final, forgotten: 0 };
}

function save(...rounds: number[]): void {
  const file = new VoteFile(path);
  for (const round of rounds) file.save(recordOf(round));
}

const load = (): unknown => new VoteFile(path).load(genesis);

beforeEach(() => {
  path = join(temporaryDirectory(), 'votes.json');
});

it('loads the last record, and keeps the file size bounded', () => {
  save(...Array.from({ length: 1_000 }, (_, round) => round));
  expect(load()).toEqual(recordOf(999));
  expect(statSync(path).size).toBe(256 * 1024);
});

it('reads a single record without a line break, as earlier releases wrote it', () => {
  writeFileSync(path, JSON.stringify(recordOf(7)));
  expect(load()).toEqual(recordOf(7));
});

it.each([{ isReleased: true }, {}])('keeps the members of version 0 as they were saved, with %j', (rest) => {
  const record = { ...recordOf(1), zero: { members: [{ name: 'acme', key: 'cd'.repeat(32) }], ...rest } };
  new VoteFile(path).save(record);
  expect(load()).toEqual(record);
});

it('falls back to the previous record if a crash truncated the last one, and can save again', () => {
  save(1, 2);
  const text = readFileSync(path, 'utf8');
  for (let length = text.indexOf('\n') + 1; length < text.lastIndexOf('\n'); length++) {
    writeFileSync(path, text.slice(0, length));
    expect(load()).toEqual(recordOf(1));
  }
  save(3);
  expect(load()).toEqual(recordOf(3));
});

it('falls back to the previous record if a power failure left any sector of the last one unwritten', () => {
  const file = new VoteFile(path);
  const long = { ...recordOf(2), lists: [Array.from({ length: 300 }, (_, n) => `member${n}`)] };
  for (const record of [recordOf(1), long]) file.save(record);
  const whole = readFileSync(path);
  const [start, end] = [whole.indexOf('\n') + 1, whole.lastIndexOf('\n')];
  for (let sector = 0; sector <= end; sector += 512) {
    writeFileSync(path, Buffer.from(whole).fill(' ', Math.max(start, sector), sector + 512));
    expect(load()).toEqual(recordOf(1));
  }
});

it.each([
  ['deleted', () => rmSync(path)],
  ['overwritten', () => writeFileSync(path, '{}\n')],
])('rewrites the whole file after it was %s', (_, change) => {
  const file = new VoteFile(path);
  file.save(recordOf(1));
  change();
  file.save(recordOf(2));
  expect(load()).toEqual(recordOf(2));
});

it('rejects a corrupt last record instead of loading an older one', () => {
  save(1, 2);
  writeFileSync(path, readFileSync(path, 'utf8').replace('"round":2', '"round":x'));
  expect(load).toThrow('is corrupt');
});
