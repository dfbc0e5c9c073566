import { expect, it } from 'vitest';
import { zippedProof } from '../../../../test/support/history-zip.js';
import { listZip } from './entries.js';

it("repeats each file's flags in the directory, as 7-Zip requires", () => {
  const { zip } = zippedProof();
  const flags = listZip(zip).map((entry) => [entry.flags, zip.readUInt16LE(zip.lastIndexOf(entry.path) - 38)]);
  expect(flags).toEqual(Array.from({ length: 6 }, () => [8, 8]));
});
