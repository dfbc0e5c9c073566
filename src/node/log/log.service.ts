import { Inject, Injectable, type BeforeApplicationShutdown, type OnApplicationBootstrap } from '@nestjs/common';
import { isValidAt } from '../../consensus/proofs/allowed-signers.js';
import { cosign, isCosignedBy, keyOf, readCheckpoint, tally } from '../../consensus/proofs/checkpoint.js';
import type { Checkpoint, Cosignature } from '../../consensus/proofs/checkpoint.js';
import { ChainService } from '../chain/chain.service.js';
import { nowSeconds, type Clock } from '../common/clock.js';
import { Faults } from '../common/faults.js';
import { SteppedJob } from '../common/stepped-job.js';
import { CLOCK, NODE_CONFIG } from '../common/tokens.js';
import type { NodeConfig } from '../config/node-config.js';
import { MembersService } from '../members/members.service.js';
import { DATABASE } from '../storage/database-token.js';
import type { Database } from '../storage/database.js';
import { ChainLog } from './chain-log.js';
import { openLogStore, type Signed } from './log.store.js';

/** Signatures of each member that are kept in memory, where they wait for those of others or for their blocks. */
const RECENT = 16;
const RETRY_MS = 5_000;

type Heard = Cosignature & Pick<Checkpoint, 'text' | 'size'> & { isFiled: boolean };

/**
 * Keeps the log of final blocks, signs it, and collects the signatures of the other members. All sign the block that a round
 * of votes has made final, so their signatures meet without any clock.
 */
@Injectable()
export class LogService implements OnApplicationBootstrap, BeforeApplicationShutdown {
  /** Undefined in a network without members. */
  readonly log: ChainLog | undefined;
  /** Told of each signature of this member, as a note. */
  onSigned: ((note: string) => void) | undefined;
  /** By key, the newest first. */
  readonly #recent = new Map<string, Heard[]>();
  readonly #job: SteppedJob;
  #signedSize = 0;
  #isDue = false;
  #isStopped = false;

  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    @Inject(DATABASE) database: Database,
    @Inject(CLOCK) private readonly clock: Clock,
    faults: Faults,
    private readonly chain: ChainService,
    private readonly members: MembersService,
  ) {
    this.log = members.voters && new ChainLog(chain, openLogStore(database));
    const isDue = (): boolean => this.#isDue && !this.#isStopped;
    this.#job = new SteppedJob({ clock, isDue, step: () => this.#step(), fault: faults.report, retryMs: RETRY_MS });
  }

  onApplicationBootstrap(): void {
    if (this.log === undefined) return;
    for (const event of ['final', 'overdue', 'recovered'] as const) this.members.events.on(event, () => this.#wake());
    this.#wake();
  }

  beforeApplicationShutdown(): void {
    this.#isStopped = true;
    this.#job.cancel();
  }

  /** What a peer has to know: the newest checkpoint with a quorum, and the last signature of each member. */
  get view(): string[] {
    const last = [...this.#recent.values()].map(([heard]) => `${heard!.text}\n${heard!.line}`);
    return [this.signedNote() ?? [], last].flat();
  }

  /** A checkpoint that a quorum of today's list has signed: the newest, or the first with at least so many leaves. */
  signedNote(from?: number): string | undefined {
    const { store, size: end } = this.log!;
    for (const row of [...(from === undefined ? [] : store.signedFrom(from)), ...store.signedUpTo(end)]) {
      if (row.size > end || row.size < (from ?? 0)) continue;
      const text = this.log!.textAt(row.size);
      const { signed, time } = tally(this.#stored(row, text), this.members.voters!.members);
      if (time !== undefined) return `${text}\n${linesOf(signed)}`;
    }
    return undefined;
  }

  /** Takes the signatures of members. @returns those that were news, as a note to pass on. */
  take({ text, size, signatures, network }: Checkpoint): string | undefined {
    if (network.genesis !== this.chain.genesis.hash) return undefined;
    const news = signatures.filter((signature) => {
      const known = this.#recent.get(signerOf(signature)) ?? [];
      const isOld = known.some((heard) => heard.size === size) || size < (known[RECENT - 1]?.size ?? 0);
      if (isOld || !this.#holds(signature, text)) return false;
      const all = [{ ...signature, text, size, isFiled: false }, ...known].sort((one, other) => other.size - one.size);
      this.#recent.set(signerOf(signature), all.slice(0, RECENT));
      return true;
    });
    if (news.length === 0) return undefined;
    this.#wake();
    return `${text}\n${linesOf(news)}`;
  }

  #wake(): void {
    this.#isDue = true;
    this.#job.soon();
  }

  #step(): void {
    const [log, final] = [this.log!, this.members.finalBlock!];
    if (this.chain.isActive(final)) {
      if (log.isAstray || log.height < final.height) log.grow(final.height);
      if (log.height < final.height) return;
      if (log.height === final.height && final.height > 0) this.#sign(log);
      this.#file(log);
    }
    this.#isDue = false;
  }

  #sign(log: ChainLog): void {
    const { self, isRecovering, signed = { size: 0, text: '' } } = this.members;
    const { size } = log;
    if (self === undefined || isRecovering || size === this.#signedSize || size < signed.size) return;
    if (signed.size > 0 && log.textAt(signed.size) !== signed.text) {
      return this.members.raise(
        `${self} signs no proofs: its log is not the one that it signed. Run \`minichain reindex\``,
      );
    }
    const text = log.textAt(size);
    // On disk before others see it: a crash costs a signature, and never allows one that contradicts.
    this.members.keepSigned({ size, text });
    const note = `${text}\n${cosign(text, self, this.config.members.key!, nowSeconds(this.clock))}`;
    // Not taken, for example, while this clock is before the key's `valid-after`. It then signs again later.
    if (this.take(readCheckpoint(note)) === undefined) return;
    this.#signedSize = size;
    this.onSigned?.(note);
  }

  /** Stores the checkpoints of this log that have a quorum now, or one more signature. */
  #file(log: ChainLog): void {
    const { store, size: end } = log;
    for (const [text, heard] of Map.groupBy([...this.#recent.values()].flat(), (one) => one.text)) {
      const { size } = heard[0]!;
      if (size > end || heard.every(({ isFiled }) => isFiled)) continue;
      const old = store.signedUpTo(size).flatMap((row) => (row.size === size ? this.#stored(row, text) : []));
      const { signed, time } = tally([...old, ...heard], this.members.voters!.members);
      if (time !== undefined && text === log.textAt(size)) {
        store.transact(() => store.saveSigned({ size, lines: linesOf(signed) }, time), 'soon');
      }
      for (const one of heard) one.isFiled = true;
    }
  }

  /** Checked again, since the list may have changed, or the disk. */
  #stored({ lines }: Signed, text: string): Cosignature[] {
    try {
      return readCheckpoint(`${text}\n${lines}`).signatures.filter((signature) => this.#holds(signature, text));
    } catch {
      // A later checkpoint serves instead of a damaged one.
      return [];
    }
  }

  #holds(signature: Cosignature, text: string): boolean {
    const known = this.#recent.get(signerOf(signature));
    if (known?.some((old) => old.line === signature.line && old.text === text)) return true;
    const key = keyOf(signature, this.members.voters!.members);
    return key !== undefined && isValidAt(key, signature.time) && isCosignedBy(signature, text, key);
  }
}

const signerOf = ({ name, bytes }: Cosignature): string => `${name} ${bytes.readUInt32BE()}`;
const linesOf = (signatures: readonly Cosignature[]): string => signatures.map(({ line }) => line).join('');
