// Waits for the block of a stamp, and writes its OpenTimestamps proof.
import { setTimeout as sleep } from 'node:timers/promises';
import type { PreparedEntry } from '../../../client/entries/prepare-entry.js';
import { otsOfRoute, routeOfStampedFile, type BitcoinTime } from '../../../consensus/proofs/bitcoin/ots-proof.js';
import { ProofError, unlessInvalid } from '../../../consensus/proofs/proof-error.js';
import { parseHeaderFile } from '../../../consensus/proofs/work/header-file.js';
import { parseJsonProof } from '../../../consensus/proofs/work/json-proof.js';
import { headerPages, readNetwork } from '../../../consensus/proofs/work/read-headers.js';
import {
  addTrusted,
  beginTrust,
  trustHeaders,
  type TrustedHeaders,
} from '../../../consensus/proofs/work/trusted-headers.js';
import { verifyJsonProof, verifyOtsProof, type Proven } from '../../../consensus/proofs/work/verify-proof.js';
import { anchoredProof, bitcoinTimeIn } from '../../../log/cli/ask/anchored-proof.js';
import type { Deadline } from '../../kit/ask/deadline.js';
import type { NodeClient } from '../../kit/ask/node-client.js';
import { waitForEntry } from '../../kit/ask/wait-for-entry.js';
import { CliError, EXIT } from '../../kit/exit.js';
import type { DataFile } from '../../kit/files/files.js';
import { writeOut } from '../../kit/files/out-file.js';
import { replaceProof } from '../../kit/files/replace-proof.js';
import { count, plural, printable } from '../../kit/output/format.js';
import { ProgressLine } from '../../kit/output/progress-line.js';
import type { Terminal } from '../../kit/output/terminal.js';

/** Maximum number of proof requests. A request can fail if a reorganisation undoes the entry's block. */
const MAX_ATTEMPTS = 20;
const RETRY_MS = 250;
/** A JSON proof has every header up to the tip, so it is fetched only for a stamp with at most this many confirmations. */
const MAX_JSON_HEADERS = 2_000;

export interface OtsOptions {
  readonly wait: number;
  readonly mine?: boolean;
  readonly anchor?: boolean;
}

export interface OtsJob {
  readonly client: NodeClient;
  readonly deadline: Deadline;
  readonly file: DataFile;
  readonly entry: PreparedEntry;
  /** The path of the proof. */
  readonly ots: string;
  /** The existing proof of the same document, if there is one. */
  readonly older: Buffer | undefined;
}

export interface Stamped {
  readonly proven: Proven;
  /** Undefined without --anchor. */
  readonly bitcoin: BitcoinTime | undefined;
}

/**
 * Waits for the confirmations and writes the proof. Waits again if a reorganisation undoes the block before the proof
 * is fetched.
 */
export async function ensureOtsProof(
  job: OtsJob,
  { wait, mine, anchor }: OtsOptions,
  terminal: Terminal,
): Promise<Stamped> {
  const { client, deadline, entry } = job;
  await using line = new ProgressLine(terminal);
  for (let attempt = 1; ; attempt++) {
    const { body: found } = await waitForEntry(client, entry.id, {
      deadline,
      line,
      confirmations: wait,
      mine,
      onProgress: ({ block, confirmations }) => {
        const where = block === null ? 'waiting for a block' : `in block ${count(block.index)}`;
        line.show(`${where}: ${count(confirmations)} of ${plural(wait, 'confirmation')}`);
      },
    });
    const isOld = found.confirmations > MAX_JSON_HEADERS;
    const fetched = isOld ? fetchOld(job, found.block.index, found.confirmations, wait) : fetchRecent(job);
    const evidence = await fetched.catch((error: unknown) => {
      if (error instanceof ProofError) throw invalidProof(error);
      if (attempt === MAX_ATTEMPTS || deadline.leftMs === 0) throw error;
    });
    if (evidence === undefined) {
      await sleep(RETRY_MS);
      continue;
    }
    if (evidence.proven.confirmations < wait) continue;
    return { proven: evidence.proven, bitcoin: await write(job, evidence, anchor === true, terminal) };
  }
}

/** A verified OpenTimestamps proof, and the headers from the entry's block on that it was checked against. */
interface Evidence {
  readonly proven: Proven;
  readonly proof: Buffer;
  readonly headers: TrustedHeaders;
}

/** @throws ProofError, CliError */
async function fetchRecent({ client, deadline, file, entry }: OtsJob): Promise<Evidence> {
  const { text } = await client.ask(
    'GET /transactions/:id/proof',
    {
      params: { id: entry.id },
      query: { headers: 'block' },
    },
    deadline.request(),
  );
  const proven = verifyJsonProof(text, { data: file });
  const { merkle, pos, block_height } = parseJsonProof(text);
  const proof = otsOfRoute(routeOfStampedFile(entry.bytes, file.sha256, { merkle, pos }), block_height);
  return { proven, proof, headers: trustHeaders([parseHeaderFile(Buffer.from(text))]) };
}

/**
 * Checks the headers only as far as the `wait` confirmations that the user asked for. For the remaining `confirmations`,
 * the node's word is taken.
 * @throws ProofError, CliError
 */
function fetchOld(
  { client, deadline, file, entry }: OtsJob,
  height: number,
  confirmations: number,
  wait: number,
): Promise<Evidence> {
  return client.call(async (api) => {
    const node: Pick<typeof api, 'network' | 'headers'> = {
      network: () => api.network(deadline.request()),
      headers: (query) => api.headers(query, deadline.request()),
    };
    const network = await readNetwork(node);
    const proof = Buffer.from(await api.otsProof(entry.id, { stamped: 'file', ...deadline.request() }));
    let headers: TrustedHeaders | undefined;
    let next = height;
    for await (const page of headerPages(node, height, height + Math.max(1, wait))) {
      headers ??= beginTrust([{ from: height, network, first: page[0] }], { heights: [height], hashes: [] });
      for (const header of page) addTrusted(headers, next++, header);
    }
    if (headers === undefined) throw new ProofError('block', `the node has no header of block ${height}`);
    const proven = verifyOtsProof(proof, headers, { data: file });
    return { proven: proven.confirmations < wait ? proven : { ...proven, confirmations }, proof, headers };
  });
}

async function write(
  job: OtsJob,
  { proof, headers }: Evidence,
  anchor: boolean,
  terminal: Terminal,
): Promise<BitcoinTime | undefined> {
  const { client, file, entry, ots, older } = job;
  const verify = (content: Buffer): Proven => verifyOtsProof(content, headers, { data: file });
  const isOlderValid = older !== undefined && unlessInvalid(() => verify(older)) !== undefined;
  const save = (content: Buffer): void => {
    // A valid proof is replaced only by one that extends to Bitcoin, so the old file does not need a backup.
    if (isOlderValid) writeOut(ots, content);
    else replaceProof(ots, content, older && 'it names a block that is not in this chain', terminal);
  };
  if (!anchor) {
    if (!isOlderValid) save(proof);
    return undefined;
  }
  const content = await anchoredProof(client, entry.id, job.deadline);
  const { bitcoin } = checked(() => verify(content));
  const before = older && bitcoinTimeIn(older);
  // `ots upgrade` may already have linked the existing file to Bitcoin. Keep that file if its Bitcoin block is earlier
  // than the new proof's, because it proves an earlier time.
  if (before !== undefined && Math.min(...before.blocks) < Math.min(...(bitcoin?.blocks ?? []))) return before;
  save(content);
  return bitcoin;
}

/** Runs `verify` on a proof that the node returned, because the node is not trusted. */
function checked(verify: () => Proven): Proven {
  try {
    return verify();
  } catch (error) {
    throw error instanceof ProofError ? invalidProof(error) : error;
  }
}

function invalidProof({ check, message }: ProofError): CliError {
  return new CliError(`the node's proof is invalid; check "${check}" failed: ${printable(message)}`, EXIT.failed);
}
