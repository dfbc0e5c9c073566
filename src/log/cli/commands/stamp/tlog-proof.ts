// Makes sure that a stamped file has a valid .tlog-proof.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Members } from '../../../../client/answers.js';
import type { MinichainClient } from '../../../../client/minichain-client.js';
import { MinichainError } from '../../../../client/minichain-error.js';
import { MAX_TLOG_BYTES, checkTlogProof, readTlogProof } from '../../../consensus/proofs/log/tlog-proof.js';
import { WEAKNESSES } from '../../../consensus/proofs/log/conclusion.js';
import { checkData, type ProofData } from '../../../../consensus/proofs/proof-data.js';
import { ProofError } from '../../../../consensus/proofs/proof-error.js';
import { publicKeyLine } from '../../../../consensus/ssh-signature.js';
import type { Deadline } from '../../../../cli/kit/ask/deadline.js';
import { CliError, EXIT } from '../../../../cli/kit/exit.js';
import { isFile, readInput } from '../../../../cli/kit/files/files.js';
import { replaceProof } from '../../../../cli/kit/files/replace-proof.js';
import { printable } from '../../../../cli/kit/output/format.js';
import type { Terminal } from '../../../../cli/kit/output/terminal.js';

/**
 * Total time to wait for signatures beyond the quorum. All files of one run share this budget. A member that missed a
 * checkpoint never signs it, so with separate budgets every file could wait the full time in vain.
 */
const WAIT_FOR_ALL_MS = 3_000;
const WAIT_FOR_QUORUM_MS = 10_000;
const POLL_MS = 100;

export interface TlogJob {
  readonly path: string;
  readonly file: ProofData;
  readonly genesis: string;
  /** Ids of the entries that stamp this file, oldest first. The node has at least the last one. */
  readonly ids: readonly string[];
}

export class TlogProofs {
  #remainingWaitMs = WAIT_FOR_ALL_MS;
  /** Once one file has waited in vain, the others get only the proofs that are ready. */
  #isQuorumMissing = false;

  constructor(
    private readonly terminal: Terminal,
    private readonly deadline: Deadline,
  ) {}

  /**
   * Keeps the existing .tlog-proof if it is valid, and otherwise writes a new one.
   * @throws CliError if no valid proof could be obtained.
   */
  async ensure(api: MinichainClient, job: TlogJob): Promise<void> {
    const { path, file, genesis } = job;
    const view = await api.members(this.deadline.request());
    const exported = await api.memberExport(this.deadline.request()).catch(unlessStatus(404, 409));
    let fault: string | undefined;
    if (isFile(path)) {
      const older = await readInput({ path, what: 'the saved proof', maxBytes: MAX_TLOG_BYTES });
      fault = faultOf(() => this.#check(older, job, exported ?? listInForce(view)));
      if (fault === undefined) return;
    }
    const missing = (reason: string, cause?: unknown): CliError =>
      new CliError(`no valid ${printable(path)} yet: ${printable(reason)}. Run this again later`, EXIT.failed, {
        cause,
      });
    const proof = await this.#fetch(api, job.ids, view).catch((error: unknown) => {
      if (error instanceof MinichainError && error.status === 409) this.#isQuorumMissing = true;
      throw error instanceof MinichainError || error instanceof ProofError ? missing(error.message, error) : error;
    });
    const newFault = faultOf(() => {
      if (exported === undefined) {
        // The node has no export until the member list is in the log. The proof may be signed by earlier keys that only
        // the node knows, so the signatures cannot be checked here. Check only that the entry matches the document.
        const { entry } = readTlogProof(proof);
        checkData(file, entry.bytes, entry);
      } else checkTlogProof(proof, { members: exported, data: file, network: genesis });
    });
    if (newFault !== undefined) throw missing(newFault);
    replaceProof(path, Buffer.from(proof), fault, this.terminal);
  }

  /** @throws ProofError */
  #check(proof: Buffer, { path, file, genesis }: TlogJob, members: string): void {
    const { weakness, id } = checkTlogProof(proof, { members, data: file, network: genesis });
    if (weakness === undefined) return;
    this.terminal.stderr.write(
      `minichain: ${printable(path)} is kept, but it is weak: ${WEAKNESSES[weakness]}. ` +
        `Get a second one with \`minichain proof ${id} --format tlog --out FILE\`\n`,
    );
  }

  /**
   * Fetches the proof. Waits briefly for more signatures than the quorum needs, so that the proof survives the loss of
   * a key.
   */
  async #fetch(api: MinichainClient, ids: readonly string[], view: Members): Promise<string> {
    const [id = '', ...later] = ids;
    const timeoutMs = this.#isQuorumMissing ? 0 : this.deadline.request(WAIT_FOR_QUORUM_MS).timeoutMs;
    const request = api.tlogProof(id, { timeoutMs });
    let proof = await (later.length === 0 ? request : request.catch(unlessStatus(404)));
    if (proof === undefined) return this.#fetch(api, later, view);
    const connected = view.members.filter(({ missingSince }) => missingSince === null).length;
    this.#remainingWaitMs = Math.min(this.#remainingWaitMs, this.deadline.leftMs);
    while (readTlogProof(proof).checkpoint.signatures.length < connected && this.#remainingWaitMs > 0) {
      this.#remainingWaitMs -= POLL_MS;
      await sleep(POLL_MS);
      proof = await api.tlogProof(id, this.deadline.request());
    }
    return proof;
  }
}

function unlessStatus(...statuses: readonly (number | undefined)[]): (error: unknown) => undefined {
  return (error) => {
    if (error instanceof MinichainError && statuses.includes(error.status)) return undefined;
    throw error;
  };
}

function faultOf(check: () => void): string | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (error instanceof ProofError) return error.message;
    throw error;
  }
}

/**
 * Formats the keys in force as a plain member list. This is used if the node cannot export its list. A verifier key has
 * the form `name+id+base64(type, key)`.
 */
function listInForce({ members }: Members): string {
  const lines = members.flatMap(({ name, verifierKey }) => {
    const typedKey = verifierKey?.split('+').slice(2).join('+');
    return typedKey ? `"${name}" ${publicKeyLine(Buffer.from(typedKey, 'base64').subarray(1))}\n` : [];
  });
  return lines.join('');
}
