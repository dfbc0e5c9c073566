// Waits for the block of a stamp, and writes its OpenTimestamps proof.
import { setTimeout as sleep } from 'node:timers/promises';
import type { PreparedEntry } from '../../../client/prepare-entry.js';
import { otsOfRoute, routeOfStampedFile, type BitcoinTime } from '../../../consensus/proofs/bitcoin/ots-proof.js';
import { ProofError, unlessRefused } from '../../../consensus/proofs/proof-error.js';
import { parseHeaderFile } from '../../../consensus/proofs/work/header-file.js';
import { parseJsonProof } from '../../../consensus/proofs/work/json-proof.js';
import { trustHeaders } from '../../../consensus/proofs/work/trusted-headers.js';
import { verifyJsonProof, verifyOtsProof, type Proven } from '../../../consensus/proofs/work/verify-proof.js';
import { anchoredProof, bitcoinTimeIn } from '../../ask/anchored-proof.js';
import type { NodeClient } from '../../ask/node-client.js';
import { waitForEntry } from '../../ask/wait-for-entry.js';
import { CliError, EXIT } from '../../exit.js';
import type { DataFile } from '../../files/files.js';
import { writeOut } from '../../files/out-file.js';
import { replaceProof } from '../../files/replace-proof.js';
import { count, plural, printable } from '../../output/format.js';
import { ProgressLine } from '../../output/progress-line.js';
import type { Terminal } from '../../output/terminal.js';

/** Maximum number of proof requests. A request can fail if a reorganisation undoes the entry's block. */
const MAX_ATTEMPTS = 20;
const RETRY_MS = 250;

export interface OtsOptions {
  readonly wait: number;
  readonly timeout: number;
  readonly mine?: boolean;
  readonly anchor?: boolean;
}

export interface OtsJob {
  readonly client: NodeClient;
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
  { wait, timeout, mine, anchor }: OtsOptions,
  terminal: Terminal,
): Promise<Stamped> {
  const { client, file, entry } = job;
  const line = new ProgressLine(terminal);
  const endMs = performance.now() + timeout * 1_000;
  try {
    for (let attempt = 1; ; attempt++) {
      await waitForEntry(client, entry.id, {
        timeoutMs: Math.max(0, endMs - performance.now()),
        line,
        confirmations: wait,
        mine,
        onProgress: ({ block, confirmations }) => {
          const where = block === null ? 'waiting for a block' : `in block ${count(block.index)}`;
          line.show(`${where}: ${count(confirmations)} of ${plural(wait, 'confirmation')}`);
        },
      });
      const answer = await client
        .ask('GET /transactions/:id/proof', { params: { id: entry.id }, query: { headers: 'block' } })
        .catch((error: unknown) => {
          if (attempt === MAX_ATTEMPTS) throw error;
        });
      if (answer === undefined) {
        await sleep(RETRY_MS);
        continue;
      }
      const { text } = answer;
      const proven = checked(() => verifyJsonProof(text, { data: file }));
      if (proven.confirmations < wait) continue;
      return { proven, bitcoin: await write(job, text, anchor === true, terminal) };
    }
  } finally {
    await line.clear();
  }
}

/** @param json the node's proof of the entry. It includes the header of the entry's block and the headers after it. */
async function write(job: OtsJob, json: string, anchor: boolean, terminal: Terminal): Promise<BitcoinTime | undefined> {
  const { client, file, entry, ots, older } = job;
  const headers = trustHeaders([parseHeaderFile(Buffer.from(json))]);
  const verify = (proof: Buffer): Proven => verifyOtsProof(proof, headers, { data: file });
  const isOlderValid = older !== undefined && unlessRefused(() => verify(older)) !== undefined;
  const save = (content: Buffer): void => {
    // A valid proof is replaced only by one that extends to Bitcoin, so the old file does not need a backup.
    if (isOlderValid) writeOut(ots, content);
    else replaceProof(ots, content, older && 'it names a block that is not in this chain', terminal);
  };
  if (!anchor) {
    const { merkle, pos, block_height } = parseJsonProof(json);
    if (!isOlderValid) save(otsOfRoute(routeOfStampedFile(entry.bytes, file.sha256, { merkle, pos }), block_height));
    return undefined;
  }
  const content = await anchoredProof(client, entry.id);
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
    if (!(error instanceof ProofError)) throw error;
    throw new CliError(
      `the node's proof is invalid; check "${error.check}" failed: ${printable(error.message)}`,
      EXIT.failed,
    );
  }
}
