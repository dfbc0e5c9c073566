import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { ProgressLine } from '../../src/cli/kit/output/progress-line.js';
import { recordOf, scanLines } from '../../src/log/cli/private/scan-files.js';
import { legiblePart, select } from '../../src/log/cli/private/select-lines.js';
import { privateEntryText, readPrivateEntry } from '../../src/log/common/records/private-record.js';
import { corrupted } from '../support/arbitraries.js';
import { removableDirectory } from '../support/removable-directory.js';
import { storedLine } from '../support/stored-lines.js';
import type { FuzzTarget } from './fuzz.js';
import { check } from './outcome.js';

const MARK = '<mark>';
const lineOf = (content: string | Buffer): string => storedLine(content, 'app', '5a'.repeat(16));

/** Fuzzes the readers of private records. The input is a file, and each line is also read as an entry. */
export function privateTarget(): FuzzTarget {
  const directory = removableDirectory();
  const file = join(directory.path, 'records');
  const progress = new ProgressLine({ stderr: process.stderr }, Infinity);
  const texts = [
    lineOf(`{"a":"\\u00e9%40 ${MARK} \uFFFD"}`),
    lineOf(Buffer.from(`\xff${MARK}!`, 'latin1')),
    privateEntryText(['a', 'b'], 'c'.repeat(64)),
  ];
  const seeds = [...texts, texts.join('\n')].map((text) => Buffer.from(text));
  const content = fc.oneof(
    fc.json(),
    fc.string({ unit: 'binary' }),
    fc.uint8Array().map((bytes) => Buffer.from(bytes)),
  );
  return {
    seeds,
    tokens: ['\n', '\r', '\n ', '\uFEFF', '\\ud800', '\\\\x', '%ff', '"part":1,"parts":1,', '"line":"",'].map((token) =>
      Buffer.from(token),
    ),
    structured: fc.oneof(
      corrupted(fc.constantFrom(...seeds)),
      fc.array(content).map((all) => Buffer.from(all.map(lineOf).join('\n'))),
    ),
    run: async (input) => {
      writeFileSync(file, input);
      let position = 0;
      let isAccepted = false;
      for await (const lines of scanLines([file], progress)) {
        for (const { offset, bytes, isEnded } of lines) {
          check(offset === position && bytes.equals(input.subarray(offset, offset + bytes.length)), 'a line has moved');
          position += bytes.length + Number(isEnded);
          if (checkLine(bytes)) isAccepted = true;
        }
      }
      check(position === input.length, 'bytes are lost');
      return isAccepted ? 'accepted' : 'rejected';
    },
    close: () => directory.remove(),
  };
}

/** Returns whether the line is a record or an entry. */
function checkLine(bytes: Buffer): boolean {
  const record = recordOf({ bytes });
  const hash = createHash('sha256').update(bytes).update('\n').digest('hex');
  check(record === undefined || record.hash === hash, 'sha256sum would give another hash');
  const isFound = select([legiblePart(bytes)], { containing: MARK, insideWords: true }).kind === 'match';
  check(isFound || !record?.text.normalize().includes(MARK), 'erase misses a text');
  const text = bytes.toString();
  const entry = readPrivateEntry(text, 'author');
  check(
    entry === undefined || Object.keys(JSON.parse(text) as object).join() === 'key,private',
    'an entry hides a field',
  );
  check(readPrivateEntry(text, null) === undefined, 'an unsigned entry counts');
  return (record ?? entry) !== undefined;
}
