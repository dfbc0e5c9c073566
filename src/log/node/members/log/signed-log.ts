import { quorumOf } from '../../../consensus/membership/finality.js';
import { gradeSignatures, timeOfQuorum, type Roster } from '../../../consensus/membership/roster.js';
import { readCheckpoint, type Checkpoint, type Cosignature } from '../../../consensus/proofs/log/checkpoint.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import { nowSeconds, type Clock } from '../../../../node/base/common/time/clock.js';
import type { Faults } from '../../../../node/base/common/faults.js';
import { SteppedJob } from '../../../../node/base/common/time/stepped-job.js';
import type { Membership } from '../membership/membership.js';
import type { ChainLog } from './chain-log.js';
import { CheckpointSchedule } from './checkpoint-schedule.js';
import { Cosigners, type CheckedCosignature } from './cosigners.js';
import type { Signed } from './log.store.js';

/** Number of signatures kept in memory per member while they wait for a quorum or for their blocks. */
const RECENT = 16;
const RETRY_MS = 5_000;

type Received = CheckedCosignature & Pick<Checkpoint, 'text' | 'size'> & { isStored: boolean };

interface Keys {
  readonly roster: Roster;
  /** The keys of the list version in force, which sign new checkpoints. */
  readonly current: Cosigners;
  /** The current keys plus those of earlier versions, which may have signed stored checkpoints. */
  readonly all: Cosigners;
}

/**
 * Keeps the log of final blocks up to date, signs it, and collects the signatures of the other members.
 */
export class SignedLog {
  /** Called with a signed note each time this member signs a checkpoint. */
  onSigned: ((note: string) => void) | undefined;
  /** Called when a checkpoint with a quorum of signatures has been stored. */
  onQuorum: (() => void) | undefined;
  readonly schedule: CheckpointSchedule;
  /** Recent signatures by signer, newest first. */
  readonly #recent = new Map<string, Received[]>();
  readonly #job: SteppedJob;
  #keys: Keys;
  #signedSize = 0;
  /** The checkpoint that this member signed last. It is known to match the log, so its root is not computed again. */
  #signedText: string | undefined;
  #isDue = false;
  #isStopped = false;

  constructor(
    readonly log: ChainLog,
    private readonly clock: Clock,
    faults: Faults,
    private readonly chain: ChainService,
    private readonly membership: Pick<Membership, 'alarms' | 'gate' | 'roster' | 'version' | 'versions' | 'voting'>,
  ) {
    this.#keys = keysOf(membership);
    this.schedule = new CheckpointSchedule(clock, () => this.wake());
    const isDue = (): boolean => this.#isDue && !this.#isStopped;
    this.#job = new SteppedJob({ clock, isDue, step: () => this.#step(), fault: faults.report, retryMs: RETRY_MS });
  }

  stop(): void {
    this.#isStopped = true;
    this.#job.cancel();
    this.schedule.stop();
  }

  /** The notes to send to a peer: the newest checkpoint with a quorum, and the latest signature of each member. */
  get view(): string[] {
    const last = [...this.#recent.values()].flatMap(([newest]) => (newest ? `${newest.text}\n${newest.line}` : []));
    return [this.signedNote() ?? [], last].flat();
  }

  /**
   * Returns the newest checkpoint or, if `from` is given, the first one with at least that many leaves. Skips
   * checkpoints whose signatures would give only a weak proof under today's member list.
   */
  signedNote(from?: number): string | undefined {
    for (const row of this.#candidates(from)) {
      if (row.size > this.log.size || row.size < (from ?? 0)) continue;
      const text = this.log.textAt(row.size);
      const signed = earliestOfEachKey(this.#stored(row, text));
      const isStrong = (): boolean => (gradeSignatures(this.#keys.roster, signed)?.grade ?? 'weak') !== 'weak';
      if (this.#timeOfQuorum(signed) !== undefined || isStrong()) return `${text}\n${linesOf(signed)}`;
    }
    return undefined;
  }

  /**
   * Accepts the signatures that current members made on a checkpoint.
   * @param onCheck called before each signature check.
   * @returns a signed note with the signatures that are new to this node, for relaying to peers. Undefined if none are
   * new.
   */
  accept({ text, size, signatures, network }: Checkpoint, onCheck: () => void): string | undefined {
    if (network.genesis !== this.chain.genesis.hash) return undefined;
    const unseen = signatures.filter((signature) => {
      const known = this.#recent.get(signerOf(signature)) ?? [];
      const isOld = known.some((received) => received.size === size) || size < (known[RECENT - 1]?.size ?? 0);
      if (isOld) return false;
      onCheck();
      const checked = this.#keys.current.check(signature, text);
      if (checked === undefined) return false;
      this.#remember({ ...checked, text, size, isStored: false });
      this.schedule.noteSignature(checked.key, size);
      return true;
    });
    if (unseen.length === 0) return undefined;
    this.wake();
    return `${text}\n${linesOf(unseen)}`;
  }

  /** Schedules a step, because there may be blocks to append or a checkpoint to sign. */
  wake(): void {
    this.#isDue = true;
    this.#job.soon();
  }

  /** Called when a new list version takes effect. Its members sign the log again. */
  onVersion(): void {
    this.#keys = keysOf(this.membership);
    this.#recent.clear();
    this.#signedSize = 0;
    this.wake();
  }

  #remember(received: Received): void {
    const others = this.#recent.get(signerOf(received)) ?? [];
    if (others.some(({ size }) => size === received.size)) return;
    const all = [received, ...others].sort((one, other) => other.size - one.size);
    this.#recent.set(signerOf(received), all.slice(0, RECENT));
  }

  /**
   * Yields stored checkpoints in order of preference. These include the first checkpoints under each later version of
   * the member list. If the signers of the older checkpoints are no longer members, one of those checkpoints proves the
   * earliest time.
   */
  *#candidates(from: number | undefined): Generator<Signed> {
    const { store } = this.log;
    if (from !== undefined) {
      yield* store.signedFrom(from);
      for (const { block } of this.membership.versions.slice(1)) {
        const size = store.sizeAt(this.chain.node(block)?.height ?? -1);
        if (size > from) yield* store.signedFrom(size);
      }
    }
    yield* store.signedUpTo(this.log.size);
  }

  #step(): void {
    const { log } = this;
    const final = this.membership.voting.finalBlock;
    if (this.chain.isActive(final)) {
      // The log is about to be rewound, so the checkpoint that this member signed last may no longer match it.
      if (log.isOffActiveChain) this.#signedText = undefined;
      const isAppendDue = (): boolean => log.height < final.height && this.schedule.isAppendDue(log, final.height);
      if (log.isOffActiveChain || isAppendDue()) log.grow(final.height);
      if (isAppendDue()) return;
      if (log.height <= final.height && log.height > 0) this.#sign();
      this.#storeQuorums();
    }
    this.#isDue = false;
  }

  #sign(): void {
    const { log, membership } = this;
    const { gate, voting } = membership;
    const { key, member, lastCheckpoint: last } = gate;
    const size = this.schedule.takeDueSize(log, voting.finalBlock.height, this.#signedSize);
    if (key === undefined || member === undefined || size <= this.#signedSize || size < (last?.size ?? 0)) return;
    if (last !== undefined && log.textAt(last.size) !== last.text) {
      membership.alarms.raise(
        `${member} signs no proofs: its log is not the one that it signed. Run \`minichain reindex\``,
      );
      return;
    }
    const text = log.textAt(size);
    const signature = gate.cosign({ size, text }, voting.state, nowSeconds(this.clock));
    if (signature === undefined) return;
    const note = `${text}\n${signature}`;
    for (const own of readCheckpoint(note).signatures) this.#remember({ ...own, key, text, size, isStored: false });
    this.#signedSize = size;
    this.#signedText = text;
    this.onSigned?.(note);
  }

  /** Stores each checkpoint of this log that has just reached a quorum, or has a quorum and gained a signature. */
  #storeQuorums(): void {
    const { store, size: end } = this.log;
    const recent = [...this.#recent.values()].flat();
    const due = new Map(recent.filter((one) => !one.isStored && one.size <= end).map((one) => [one.text, one.size]));
    for (const [text, size] of due) {
      const received = recent.filter((one) => one.size === size && one.text === text);
      const old = store.signedUpTo(size).flatMap((row) => (row.size === size ? this.#stored(row, text) : []));
      const signed = earliestOfEachKey([...old, ...received]);
      const time = this.#timeOfQuorum(signed);
      if (time !== undefined && (text === this.#signedText || text === this.log.textAt(size))) {
        store.transact(() => store.saveSigned({ size, lines: linesOf(signed) }, time), 'soon');
        this.onQuorum?.();
      }
      for (const one of received) one.isStored = true;
    }
  }

  /** Returns the time at which a quorum of the list in force had signed, or undefined if there is no quorum. */
  #timeOfQuorum(sorted: readonly CheckedCosignature[]): number | undefined {
    const { members } = this.membership.version;
    return timeOfQuorum(members, quorumOf(members.length), sorted);
  }

  /**
   * Returns the valid signatures of a stored checkpoint. They are verified again, because a key may have been declared
   * stolen or the row may be corrupt.
   */
  #stored({ lines }: Signed, text: string): CheckedCosignature[] {
    try {
      return readCheckpoint(`${text}\n${lines}`).signatures.flatMap((signature) => {
        const known = this.#recent
          .get(signerOf(signature))
          ?.find((one) => one.line === signature.line && one.text === text);
        return known ?? this.#keys.all.check(signature, text) ?? [];
      });
    } catch {
      // The row is corrupt. Callers fall back to a later checkpoint.
      return [];
    }
  }
}

function keysOf({ roster, version }: Pick<Membership, 'roster' | 'version'>): Keys {
  const everyone = [...roster.lists.flat(), ...roster.dated].filter(({ key }) => !roster.stolen.includes(key));
  const distinct = new Map([...everyone, ...version.members].map((member) => [member.key, member]));
  return { roster, current: new Cosigners(version.members), all: new Cosigners([...distinct.values()]) };
}

/** Returns the earliest signature of each key, sorted by time. */
function earliestOfEachKey(signatures: readonly CheckedCosignature[]): CheckedCosignature[] {
  const sorted = signatures.toSorted((one, other) => one.time - other.time);
  return sorted.filter(({ key }, at) => sorted.findIndex((other) => other.key === key) === at);
}

const signerOf = ({ name, bytes }: Cosignature): string => `${name} ${bytes.readUInt32BE()}`;
const linesOf = (signatures: readonly Cosignature[]): string => signatures.map(({ line }) => line).join('');
