// Whatever one edit does to an honest folder, exit code 0 must not vouch for bytes that nobody has signed.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import * as fc from 'fast-check';
import { unzipSync } from 'fflate';
import { expect, it } from 'vitest';
import { run } from '../../../../test/support/cli-rig.js';
import { repacked, zippedProof } from '../../../../test/support/history-zip.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { proofSignedAt } from '../../../../test/support/tlog.js';
import { encodeDataTransaction } from '../../../consensus/data-transaction.js';
import { sha256 } from '../../../consensus/hash.js';
import { ENCLOSED_LIST_FILE } from '../../../log/consensus/proofs/history/folder.js';

type Folder = ReadonlyMap<string, Buffer>;

interface Report {
  readonly holds: boolean;
  readonly summary: string;
  readonly documents: readonly { readonly document: string | null }[];
  readonly histories: readonly { readonly path: string; readonly notChecked: readonly string[] }[];
}

const { zip, list } = zippedProof();
const TIMES = { acme: 3_000, bolt: 3_000 };
const STAMP_TEXT = 'The salt is the SHA-256 of a file';
const DOCUMENTS = [Buffer.from('40 pumps'), Buffer.from('9000 euros')] as const;
const HISTORY = Buffer.from(unzipSync(zip)['history.jsonl']!);
const FORGED_HISTORY = HISTORY.subarray(HISTORY.indexOf('\n') + 1);
const FORGED_ZIP = repacked(zip, { 'history.jsonl': FORGED_HISTORY });

const stampOf = (bytes: Buffer): Buffer =>
  Buffer.from(proofSignedAt(TIMES, encodeDataTransaction(STAMP_TEXT, 0, sha256(bytes))));

const HONEST: Folder = new Map([
  ['contract.pdf', DOCUMENTS[0]],
  ['contract.pdf.tlog-proof', stampOf(DOCUMENTS[0])],
  ['2026/invoice.pdf', DOCUMENTS[1]],
  ['2026/invoice.pdf.tlog-proof', stampOf(DOCUMENTS[1])],
  ['case.zip', zip],
  ...Object.entries(unzipSync(zip)).map(([name, bytes]) => [`case/${name}`, Buffer.from(bytes)] as const),
]);

const oldName = fc.constantFrom(...HONEST.keys());
const newName = fc
  .tuple(
    fc.constantFrom('', '2026/', 'case/', 'new/'),
    fc.constantFrom('amendment.html', 'b.zip', 'b.sig', 'b.tlog-proof', 'history.jsonl', 'statement.json'),
  )
  .map((parts) => parts.join(''));
const content = fc.oneof(
  fc.constantFrom(...HONEST.values()),
  fc.constantFrom(FORGED_HISTORY, FORGED_ZIP, stampOf(FORGED_ZIP), Buffer.from(STAMP_TEXT), Buffer.from('4 pumps')),
  fc.constant(Buffer.from(proofSignedAt(TIMES))),
);
const without = (name: string): Folder => new Map([...HONEST].filter(([other]) => other !== name));
const editedFolder = fc.oneof(
  fc.tuple(oldName, content).map((replaced): Folder => new Map([...HONEST, replaced])),
  fc.tuple(newName, content).map((added): Folder => new Map([...HONEST, added])),
  fc.tuple(oldName, newName).map(([from, to]): Folder => new Map([...without(from), [to, HONEST.get(from)!]])),
  oldName.map(without),
);

/** Returns the exit code, after checking all that it promises. */
async function checkPromises(files: Folder): Promise<number> {
  const [folder, listPath] = [temporaryDirectory(), join(temporaryDirectory(), 'auditor.txt')];
  writeFileSync(listPath, list);
  for (const [name, bytes] of files) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), bytes);
  }
  const { code, out } = await run(['verify', folder, '--members', listPath, '--json']);
  const { holds, summary, documents, histories } = JSON.parse(out) as Report;
  expect([holds, summary.startsWith('Every proof is valid')]).toEqual([code === 0, code === 0]);
  if (code !== 0) return code;
  const nameOf = (path: string): string => relative(folder, path).replaceAll(sep, '/');
  const proven = documents.flatMap(({ document }) => (document === null ? [] : nameOf(document)));
  for (const name of proven) expect(DOCUMENTS).toContainEqual(files.get(name));
  const places = histories.map(({ path }) => nameOf(path));
  for (const place of places) {
    if (place.endsWith('.zip')) expect(files.get(place)).toEqual(zip);
    else expect(files.get(`${place}/history.jsonl`)).toEqual(HISTORY);
  }
  // The auditor's own list replaces the enclosed one, which may then be anything, if the report says so.
  const unusedLists = new Set(
    histories
      .filter(({ notChecked }) => notChecked.includes(ENCLOSED_LIST_FILE))
      .map(({ path }) => `${nameOf(path)}/${ENCLOSED_LIST_FILE}`),
  );
  const isAccountedFor = (name: string): boolean =>
    unusedLists.has(name) ||
    name.endsWith('.tlog-proof') ||
    files.get(name)!.toString() === list ||
    proven.includes(name) ||
    places.includes(name) ||
    (places.includes(dirname(name)) && Object.values(unzipSync(zip)).some((own) => files.get(name)!.equals(own)));
  expect([...files.keys()].filter((name) => !isAccountedFor(name))).toEqual([]);
  return code;
}

it('proves the honest folder', async () => {
  expect(await checkPromises(HONEST)).toBe(0);
});

it('exits with 0 after an edit only if everything is original or part of a history', async () => {
  await fc.assert(
    fc.property(editedFolder, async (files) => void (await checkPromises(files))),
    { numRuns: 80 },
  );
});
