import type { HistoryRow } from '../../../client/answers.js';
import { csvHeading, csvRow } from '../../client/history/history-csv.js';
import { readHistory } from '../../client/history/history.js';
import { joinAll } from '../../client/history/joiner.js';
import { requestHistoryParts, type ProofRoutes } from '../../client/history/prove-history.js';
import { HistoryZip } from '../../client/zip/write-history.js';
import { CSV_START } from '../../../common/text/csv.js';
import { authorLabel } from '../../../consensus/proofs/author-names.js';
import { MAX_BROWSER_HISTORY_BYTES, filesOfProof } from '../../consensus/proofs/history/folder.js';
import type { Selection } from '../history/read-newest.js';
import { loadNames, nameOf, names } from '../history/signer.jsx';
import { t } from '../../../page/model/format.js';
import { homeUrl } from '../../../page/model/network.js';
import { read, request, send } from '../../../page/model/rest.js';

/** The browser holds the whole file in memory. */
const MAX_CSV_CHARS = 100_000_000;

export async function csvOf(selection: Selection, signal: AbortSignal): Promise<string[]> {
  const { nodeId, sync } = await request(homeUrl(), 'GET /status', {});
  // The file would end early, and nothing in it would say so.
  if (sync.isBehind) throw new Error(t('state.lacksBlocks', { node: nodeId }));
  await loadNames();
  const hasNames = names.peek().size > 0;
  return read(homeUrl(), async (http) => {
    let rows: HistoryRow[] = [];
    let chars = 0;
    for await (const item of readHistory(http, selection, { pageSize: 1_000, signal })) {
      if (item.type === 'undone') {
        rows = rows.filter(({ height }) => height <= item.height);
        continue;
      }
      chars += JSON.stringify(item.entry).length;
      if (chars > MAX_CSV_CHARS) throw new Error(t('log.tooLong', { option: '--csv' }));
      rows.push(item.entry);
    }
    signal.throwIfAborted();
    const lines = joinAll(rows).map((row) => {
      const named = nameOf(row);
      const signer = named === undefined ? '' : authorLabel(named);
      return csvRow(row, hasNames ? signer : undefined, true);
    });
    return [CSV_START, csvHeading(hasNames, true), ...lines];
  });
}

const ROUTES: ProofRoutes = {
  post: ({ authors, ...rest }, query) =>
    send(homeUrl(), 'POST /history/proofs', { query, body: { ...rest, authors: authors && [...authors] } }),
  get: (id, timeoutMs, options) =>
    request(homeUrl(), 'GET /history/proofs/:id', { params: { id }, query: { timeoutMs } }, options),
};

/** Includes the time that the user needs to find a token. */
const PROOF_TIMEOUT_MS = 600_000;

interface ZippedProof {
  readonly zip: BlobPart[];
  readonly signers: Set<string>;
  readonly dissenters: Set<string>;
}

/** Asks the members to sign the history, which adds permanent entries to the log. */
export async function proofOf(selection: Selection, signal: AbortSignal): Promise<ZippedProof> {
  const proof: ZippedProof = { zip: [], signers: new Set(), dissenters: new Set() };
  const zip = new HistoryZip((chunk) => proof.zip.push(chunk));
  let number = 0;
  let bytes = 0;
  for await (const part of requestHistoryParts(ROUTES, selection, { signal, timeoutMs: PROOF_TIMEOUT_MS })) {
    bytes += Buffer.byteLength(part.history);
    if (bytes > MAX_BROWSER_HISTORY_BYTES) throw new Error(t('log.tooLong', { option: '--prove' }));
    for (const [name, text] of filesOfProof(part, ++number)) zip.add(name, text);
    for (const { member } of part.signatures) proof.signers.add(member);
    for (const member of part.dissenters) proof.dissenters.add(member);
  }
  const members = await read(homeUrl(), (http) => http.text('/members/export'));
  zip.end(members);
  return proof;
}
