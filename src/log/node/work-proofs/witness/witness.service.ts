import type { TipChange } from '../../../../node/core/chain/chain.events.js';
import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { Clock, Timer } from '../../../../node/base/common/time/clock.js';
import type { Service } from '../../../../node/base/common/lifecycle.js';
import type { Faults } from '../../../../node/base/common/faults.js';
import type { Logger } from '../../../../node/base/common/logging/logger.js';
import type { OwnKey } from '../../../../consensus/private-key.js';
import { EventHub } from '../../../../node/base/common/event-hub.js';
import { MempoolFullError } from '../../../../node/core/mempool/mempool.events.js';
import type { BlockPlace } from '../../../../consensus/proofs/work/header-tree.js';
import {
  alarmInWords,
  signSettled,
  type WitnessedChain,
  type WitnessMemory,
} from '../../../consensus/proofs/witness/witness.js';
import type { StatementIndex } from './statement-index.js';

const PERIOD_MS = 3_600_000;
/**
 * Delay before the first signature, which lets a starting node fetch the blocks that it missed. It is also the delay
 * between retries while signing is suspended because the node lacks blocks or may be cut off from most other nodes.
 */
const FIRST_MS = 60_000;

type Witnessed =
  | { readonly state: 'signed'; readonly block: BlockPlace; readonly entry: string }
  | { readonly state: 'alarm'; readonly block: BlockPlace; readonly entry: null };

interface WitnessDeps {
  readonly chain: Pick<ChainService, 'events'>;
  readonly clock: Clock;
  readonly log: Logger;
  readonly faults: Pick<Faults, 'report'>;
  readonly index: StatementIndex;
  /** Undefined if the node has no witness key. */
  readonly signer: { readonly key: OwnKey; readonly memory: WitnessMemory; readonly chain: WitnessedChain } | undefined;
}

/** Signs settled blocks with the key in `witness.key`, and raises an alarm if a signed block is undone. */
export class WitnessService implements Service {
  readonly events: EventHub<{ readonly witnessed: Witnessed }>;
  readonly #deps: WitnessDeps;
  #alarm: BlockPlace | undefined;
  #timer: Timer | undefined;
  #unsubscribe = (): void => {};
  #isEnded = false;
  #isInMajority = false;
  #hasWarned = false;

  constructor(deps: WitnessDeps) {
    this.#deps = deps;
    this.events = new EventHub(deps.faults.report);
  }

  /** Whether a signed block is no longer in the active chain. */
  get isAlarmed(): boolean {
    return this.#alarm !== undefined;
  }

  /** A description of the alarm, or undefined if there is none. */
  get problem(): string | undefined {
    return this.#alarm && `witness: ${alarmInWords(this.#alarm)}`;
  }

  start(): void {
    if (this.#deps.signer === undefined) return;
    this.#unsubscribe = this.#deps.chain.events.on('tip', (change) => this.#onTip(change));
    this.#signIn(FIRST_MS);
  }

  async stop(): Promise<void> {
    this.#isEnded = true;
    this.#timer?.cancel();
    this.#unsubscribe();
    await this.#deps.index.close();
  }

  /**
   * Allows or suspends signing. Signing is suspended on the minority side of a partition and while the node still lacks
   * blocks, because blocks that look settled to such a node may be undone later.
   */
  setInMajority(isInMajority: boolean): void {
    this.#isInMajority = isInMajority;
  }

  /** Signs the newest settled block now. The service calls this once an hour. */
  async sign(): Promise<void> {
    const { signer, log, faults } = this.#deps;
    if (!this.#isInMajority) {
      if (!this.#hasWarned)
        log.warn('No block signed: this node may be cut off from most others, or lacks blocks of theirs');
      this.#hasWarned = true;
      return;
    }
    this.#hasWarned = false;
    const { chain, memory, key } = signer!;
    try {
      const outcome = await signSettled(chain, memory, key);
      if (outcome.kind === 'alarm') return this.#raise(outcome.block);
      this.#alarm = undefined;
      if (outcome.kind !== 'signed') return;
      const { block, entry } = outcome;
      log.info({ ...block, entry }, `Block ${block.height} signed as a witness`);
      this.events.emit('witnessed', { state: 'signed', block, entry });
    } catch (error) {
      if (this.#isEnded) return;
      if (error instanceof MempoolFullError) log.warn(`No block signed: ${error.message}`);
      else faults.report(error as Error);
    }
  }

  #signIn(delayMs: number): void {
    if (this.#isEnded) return;
    this.#timer = this.#deps.clock.after(
      delayMs,
      () => void this.sign().then(() => this.#signIn(this.#hasWarned ? FIRST_MS : PERIOD_MS)),
    );
  }

  /** Raises the alarm as soon as a signed block is undone, instead of at the next hourly run. */
  #onTip({ disconnected }: TipChange): void {
    if (disconnected.length === 0) return;
    const last = this.#deps.signer!.memory.load();
    if (last !== undefined && disconnected.some(({ hash }) => hash === last.hash)) this.#raise(last);
  }

  #raise(block: BlockPlace): void {
    if (this.#alarm?.hash === block.hash) return;
    this.#alarm = block;
    const { height, hash } = block;
    this.#deps.log.error({ height, hash }, alarmInWords(block));
    this.events.emit('witnessed', { state: 'alarm', block: { height, hash }, entry: null });
  }
}
