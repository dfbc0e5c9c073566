import { isValidAt } from '../../consensus/proofs/allowed-signers.js';
import { isCosignedBy, keyOf, readCheckpoint, tally } from '../../consensus/proofs/checkpoint.js';
import type { Checkpoint, Cosignature } from '../../consensus/proofs/checkpoint.js';
import type { ChainService } from '../chain/chain.service.js';
import { nowSeconds, type Clock } from '../common/clock.js';
import type { Faults } from '../common/faults.js';
import { SteppedJob } from '../common/stepped-job.js';
import type { MemberParts } from '../members/assemble-members.js';
import type { ChainLog } from './chain-log.js';
import type { Signed } from './log.store.js';

/** Signatures kept in memory for each member, while they wait for those of others or for their blocks. */
const RECENT = 16;
const RETRY_MS = 5_000;

type Received = Cosignature & Pick<Checkpoint, 'text' | 'size'> & { isStored: boolean };

/**
 * Keeps the log of final blocks up to date, signs it, and collects the signatures of the other members. All members sign
 * the block that a round has made final, so they sign the same checkpoints without a shared clock.
 */
export class SignedLog {
  /** Called with each signature of this member, as a note. */
  onSigned: ((note: string) => void) | undefined;
  /** By key, the newest first. */
  readonly #recent = new Map<string, Received[]>();
  readonly #job: SteppedJob;
  #signedSize = 0;
  #isDue = false;
  #isStopped = false;

  constructor(
    readonly log: ChainLog,
    private readonly clock: Clock,
    faults: Faults,
    private readonly chain: ChainService,
    private readonly members: MemberParts,
  ) {
    const isDue = (): boolean => this.#isDue && !this.#isStopped;
    this.#job = new SteppedJob({ clock, isDue, step: () => this.#step(), fault: faults.report, retryMs: RETRY_MS });
  }

  stop(): void {
    this.#isStopped = true;
    this.#job.cancel();
  }

  /** What a peer needs: the newest checkpoint with a quorum, and the last signature of each member. */
  get view(): string[] {
    const last = [...this.#recent.values()].map(([received]) => `${received!.text}\n${received!.line}`);
    return [this.signedNote() ?? [], last].flat();
  }

  /** A checkpoint that a quorum of today's list has signed: the newest, or the first with at least `from` leaves. */
  signedNote(from?: number): string | undefined {
    const { store, size: end } = this.log;
    for (const row of [...(from === undefined ? [] : store.signedFrom(from)), ...store.signedUpTo(end)]) {
      if (row.size > end || row.size < (from ?? 0)) continue;
      const text = this.log.textAt(row.size);
      const { signed, time } = tally(this.#stored(row, text), this.members.voters.members);
      if (time !== undefined) return `${text}\n${linesOf(signed)}`;
    }
    return undefined;
  }

  /** Takes the signatures of members. @returns those that were new, as a note to relay. */
  take({ text, size, signatures, network }: Checkpoint): string | undefined {
    if (network.genesis !== this.chain.genesis.hash) return undefined;
    const unseen = signatures.filter((signature) => {
      const known = this.#recent.get(signerOf(signature)) ?? [];
      const isOld = known.some((received) => received.size === size) || size < (known[RECENT - 1]?.size ?? 0);
      if (isOld || !this.#isValid(signature, text)) return false;
      const all = [{ ...signature, text, size, isStored: false }, ...known].sort((one, other) => other.size - one.size);
      this.#recent.set(signerOf(signature), all.slice(0, RECENT));
      return true;
    });
    if (unseen.length === 0) return undefined;
    this.wake();
    return `${text}\n${linesOf(unseen)}`;
  }

  /** There may be blocks to append, or a checkpoint to sign. */
  wake(): void {
    this.#isDue = true;
    this.#job.soon();
  }

  #step(): void {
    const [log, final] = [this.log, this.members.voting.finalBlock];
    if (this.chain.isActive(final)) {
      if (log.isAstray || log.height < final.height) log.grow(final.height);
      if (log.height < final.height) return;
      if (log.height === final.height && final.height > 0) this.#sign(log);
      this.#storeQuorums(log);
    }
    this.#isDue = false;
  }

  #sign(log: ChainLog): void {
    const { alarms, gate, voting } = this.members;
    const { member, lastCheckpoint: last } = gate;
    const { size } = log;
    if (member === undefined || size === this.#signedSize || size < (last?.size ?? 0)) return;
    if (last !== undefined && log.textAt(last.size) !== last.text) {
      return alarms.raise(
        `${member} signs no proofs: its log is not the one that it signed. Run \`minichain reindex\``,
      );
    }
    const text = log.textAt(size);
    const signature = gate.cosign({ size, text }, voting.state, nowSeconds(this.clock));
    if (signature === undefined) return;
    const note = `${text}\n${signature}`;
    // Not taken, for example, while this clock is before the key's `valid-after`. It then signs again later.
    if (this.take(readCheckpoint(note)) === undefined) return;
    this.#signedSize = size;
    this.onSigned?.(note);
  }

  /** Stores the checkpoints of this log that have a quorum now, or one more signature. */
  #storeQuorums(log: ChainLog): void {
    const { store, size: end } = log;
    for (const [text, received] of Map.groupBy([...this.#recent.values()].flat(), (one) => one.text)) {
      const { size } = received[0]!;
      if (size > end || received.every(({ isStored }) => isStored)) continue;
      const old = store.signedUpTo(size).flatMap((row) => (row.size === size ? this.#stored(row, text) : []));
      const { signed, time } = tally([...old, ...received], this.members.voters.members);
      if (time !== undefined && text === log.textAt(size)) {
        store.transact(() => store.saveSigned({ size, lines: linesOf(signed) }, time), 'soon');
      }
      for (const one of received) one.isStored = true;
    }
  }

  /** Checked again, since the list may have changed, or the stored row may be corrupt. */
  #stored({ lines }: Signed, text: string): Cosignature[] {
    try {
      return readCheckpoint(`${text}\n${lines}`).signatures.filter((signature) => this.#isValid(signature, text));
    } catch {
      // A later checkpoint serves instead of a corrupt one.
      return [];
    }
  }

  #isValid(signature: Cosignature, text: string): boolean {
    const known = this.#recent.get(signerOf(signature));
    if (known?.some((old) => old.line === signature.line && old.text === text)) return true;
    const key = keyOf(signature, this.members.voters.members);
    return key !== undefined && isValidAt(key, signature.time) && isCosignedBy(signature, text, key);
  }
}

const signerOf = ({ name, bytes }: Cosignature): string => `${name} ${bytes.readUInt32BE()}`;
const linesOf = (signatures: readonly Cosignature[]): string => signatures.map(({ line }) => line).join('');
