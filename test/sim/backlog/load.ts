import { isEntry } from '../../../src/consensus/transaction.js';
import { MempoolFullError } from '../../../src/node/core/mempool/mempool.events.js';
import { membersOf, type SimMemberMesh } from '../proposer/network.js';
import { postAll } from '../../support/post-all.js';

export const MEMPOOL_RECORDS = 600;
const BATCH_RECORDS = 50;

export interface Measurement {
  readonly perSecond: number;
  /** Rounds in which a live proposer lost the role. A handover is not a failure. */
  readonly failedRounds: number;
  readonly longestStallMs: number;
}

/** Posts numbered records, and checks at one member that each node's records become final once and in order. */
export class Load {
  recordBytes = 2_000;
  readonly #sent = new Map<string, number>();
  readonly #final = new Map<string, number>();
  readonly #finalAtMs: number[] = [];
  #failedRounds = 0;

  constructor(
    readonly network: SimMemberMesh,
    observer: string,
  ) {
    const { net } = network;
    const node = net.node(observer);
    const { losses } = membersOf(node).membership;
    const note = losses.note.bind(losses);
    losses.note = (member, reason) => {
      if (reason !== 'no-heartbeat') this.#failedRounds++;
      note(member, reason);
    };
    let { height } = node.chain.tip;
    membersOf(node).events.on('final', (block) => {
      while (height < block.height) {
        for (const entry of Iterator.from(node.chain.blocks.transactionsOf(node.chain.nodeAt(++height)!))) {
          if (isEntry(entry)) this.#noteFinal(entry.data);
        }
      }
    });
  }

  waiting(name: string): number {
    return (this.#sent.get(name) ?? 0) - (this.#final.get(name) ?? 0);
  }

  /** Posts until the mempool is full, or this many of the node's records are not final. */
  async fill(name: string, maxWaiting = MEMPOOL_RECORDS + 1_000): Promise<void> {
    const { net } = this.network;
    for (let left = maxWaiting - this.waiting(name); left >= BATCH_RECORDS; left -= BATCH_RECORDS) {
      const first = this.#sent.get(name) ?? 0;
      const records = Array.from({ length: BATCH_RECORDS }, (_, n) =>
        `@${name} ${first + n} `.padEnd(this.recordBytes, 'x'),
      );
      try {
        net.node(name).mempool.space.check({ transactions: BATCH_RECORDS, bytes: 0 });
        await net.clock.during('the records are stored', postAll(net.node(name).mempool, records));
      } catch (error) {
        if (error instanceof MempoolFullError) return;
        throw error;
      }
      this.#sent.set(name, first + BATCH_RECORDS);
    }
  }

  async keepFilling(names: readonly string[], durationMs: number, maxWaiting?: number): Promise<void> {
    const { net } = this.network;
    for (const endMs = net.clock.monotonicMs() + durationMs; net.clock.monotonicMs() < endMs; await net.pass(100)) {
      for (const name of names) await this.fill(name, maxWaiting);
    }
  }

  drained(names = [...this.#sent.keys()]): Promise<void> {
    return this.network.net.until(
      'all records are final',
      () => names.every((name) => this.waiting(name) === 0),
      180_000,
    );
  }

  async measure(during: () => Promise<unknown>): Promise<Measurement> {
    const { net } = this.network;
    const [startMs, failedBefore, before] = [net.clock.monotonicMs(), this.#failedRounds, this.#finalAtMs.length];
    await during();
    const endMs = net.clock.monotonicMs();
    const times = [startMs, ...this.#finalAtMs.slice(before), endMs];
    return {
      perSecond: (1_000 * (this.#finalAtMs.length - before)) / (endMs - startMs),
      failedRounds: this.#failedRounds - failedBefore,
      longestStallMs: Math.max(...times.slice(1).map((atMs, index) => atMs - times[index]!)),
    };
  }

  #noteFinal(data: string): void {
    const [, name, number] = /^@(\w+) (\d+) /.exec(data) ?? [];
    if (name === undefined) return;
    const { clock, violations } = this.network.net;
    const next = this.#final.get(name) ?? 0;
    if (Number(number) !== next) violations.push(`record ${number} of ${name} is final in place ${next}`);
    this.#final.set(name, next + 1);
    this.#finalAtMs.push(clock.monotonicMs());
  }
}
