import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256 } from '../../src/consensus/hash.js';
import { historyLine } from '../../src/log/consensus/history/line.js';
import { LOG_START, statementText, type HistoryStatement } from '../../src/log/consensus/history/statement.js';
import { GENESIS } from './member-versions.js';
import { armourOf, testKey } from './signing.js';

export interface SignedHistory {
  readonly statement: string;
  readonly history: string;
  readonly signatures: { member: string; signature: string }[];
}

interface Choices extends Partial<HistoryStatement> {
  readonly events?: readonly string[];
  /** Whether the events are the entries' whole texts. */
  readonly isVerbatim?: boolean;
  readonly author?: string | null;
  readonly genesis?: string;
}

/** Returns a history whose statement is signed with the test keys of the named members. */
export function signedHistory(
  signers: readonly string[],
  {
    events = ['packed', 'left Zürich', 'delivered'],
    isVerbatim,
    author = null,
    genesis = GENESIS,
    ...fields
  }: Choices = {},
): SignedHistory {
  const query = fields.query ?? { key: 'shipment/4711' };
  const history = events
    .map((event, at) =>
      historyLine({
        height: at + 1,
        index: 1,
        time: 900,
        id: String(at).padStart(64, '0'),
        author,
        data: isVerbatim ? event : JSON.stringify({ key: query.key, event }),
      }),
    )
    .join('');
  const statement = statementText({
    requestId: 'cd'.repeat(32),
    query,
    before: { height: 9, index: 2 },
    time: 1_000,
    listVersion: 1,
    count: events.length,
    sha256: sha256(Buffer.from(history)).toString('hex'),
    ...fields,
  });
  return {
    statement,
    history,
    signatures: signers.map((member) => ({ member, signature: armourOf(statement, genesis, testKey(member)) })),
  };
}

/** Writes a history folder as `minichain history --prove` does, and returns its path. */
export function writeHistoryFolder(folder: string, { statement, history, signatures }: SignedHistory): string {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'statement.json'), statement);
  writeFileSync(join(folder, 'history.jsonl'), history);
  for (const [at, { signature }] of signatures.entries()) writeFileSync(join(folder, `${at}.sig`), signature);
  return folder;
}

/** Ways to falsify a history of three lines or more. */
export const TAMPERINGS: Readonly<Record<string, (history: string) => string>> = {
  removed: (history) => history.replace(/^.*\n/, ''),
  added: (history) => history.replace(/^.*\n/, '$&$&'),
  reordered: (history) => history.replace(/^(.*\n)(.*\n)/, '$2$1'),
  changed: (history) => history.replace('packed', 'broken'),
};

/** Returns the part from block `from` up to block `to`. The log starts with 0, and the cut-off is in block 9. */
export function signedPart(from: number, to: number, choices: Choices = {}, signers = ['acme', 'bolt']): SignedHistory {
  const part = { start: from === 0 ? LOG_START : { height: from, index: 2 }, end: { height: to, index: 2 } };
  return signedHistory(signers, { part, events: [`from ${from}`, `to ${to}`], ...choices });
}

export function threeParts(): [SignedHistory, SignedHistory, SignedHistory] {
  return [signedPart(0, 3), signedPart(3, 6), signedPart(6, 9)];
}

/** Lists of parts that are not a whole history, each with the reason that a verifier must give. */
export function brokenParts(): [string, SignedHistory[]][] {
  const [first, middle, last] = threeParts();
  const around = (part: SignedHistory): SignedHistory[] => [first, part, last];
  return [
    ['the first part is missing', [middle, last]],
    ['the first part is missing', [last]],
    ['a part is missing between', [first, last]],
    ['the last part is missing', [first, middle]],
    ['the last part is missing', [first]],
    ['overlap', around(signedPart(2, 6))],
    ['overlap', [first, middle, last, last]],
    ['overlap', [signedHistory(['acme', 'bolt']), last]],
    ['different queries', around(signedPart(3, 6, { query: { key: 'other' } }))],
    ['different cut-offs', around(signedPart(3, 6, { before: { height: 9, index: 3 } }))],
    ['is from the network', around(signedPart(3, 6, { genesis: 'ef'.repeat(32) }))],
    ['2, too few members', around(signedPart(3, 6, {}, ['acme']))],
    ['2, history.jsonl is not the history', around({ ...middle, history: first.history })],
    ['is not a statement', [{ ...first, statement: first.statement.replace('"last":false', '"last":true') }]],
  ];
}
