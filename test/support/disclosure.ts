import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  hashOfLine,
  privateEntryText,
  privateLine,
  type PrivateLabel,
} from '../../src/log/common/records/private-record.js';
import { signedHistory } from './history-proof.js';
import { historyZip, zippedProof } from './history-zip.js';
import { temporaryDirectory } from './temp-dir.js';

export const AUTHOR = `SHA256:${'a'.repeat(43)}`;
export const TEXTS = ['Jürgen signed in', '<b>東京</b> \u2028 😀', 'signed out'];
export const LINES = TEXTS.map((text) => lineOf(text));

export function lineOf(text: string, label: Partial<PrivateLabel> = {}): string {
  return privateLine({ salt: 'ab'.repeat(16), author: AUTHOR, keys: ['k'], run: 'r', seq: 1, ...label }, { text });
}

export function entryOf(line: string, key = 'k'): string {
  return privateEntryText([key], hashOfLine(line));
}

interface PrivateCase {
  readonly zip: string;
  readonly fingerprint: string;
  /** Has LINES in reverse order, among foreign, erased and unfinished lines. */
  readonly folder: string;
  readonly save: (content: string | Buffer, name?: string) => string;
}

export function privateCase(events = LINES.map((line) => entryOf(line)), author: string | null = AUTHOR): PrivateCase {
  const directory = temporaryDirectory();
  const save = (content: string | Buffer, name = 'disclosed.jsonl'): string => {
    writeFileSync(join(directory, name), content);
    return join(directory, name);
  };
  const { list, fingerprint } = zippedProof();
  const history = signedHistory(['acme', 'bolt'], { query: { key: 'k' }, events, author, isVerbatim: true });
  const folder = join(directory, 'private');
  mkdirSync(folder);
  const lines = [lineOf('foreign'), '    ', ...LINES.toReversed(), '{"salt":"'];
  save(lines.join('\n'), `private/2026-03-01-${'0'.repeat(16)}.jsonl`);
  return { zip: save(historyZip([history], list), 'proof.zip'), fingerprint, folder, save };
}
