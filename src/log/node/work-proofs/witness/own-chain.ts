import type { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { Turns } from '../../../../node/base/common/time/turns.js';
import type { Hash } from '../../../../consensus/codec.js';
import type { KeyAndSignature } from '../../../../consensus/ssh-signature.js';
import type { MempoolService } from '../../../../node/core/mempool/mempool.service.js';
import { hasNewEntries } from '../has-new-entries.js';
import type { WitnessedChain } from '../../../consensus/proofs/witness/witness.js';
import type { WitnessQueries } from './witness-queries.js';

/** Gives the node's built-in witness access to the node's own chain. */
export class OwnChain implements WitnessedChain {
  constructor(
    private readonly chain: ChainService,
    private readonly mempool: MempoolService,
    private readonly queries: WitnessQueries,
    private readonly turns: Turns,
  ) {}

  get genesis(): Hash {
    return this.chain.genesis.hash;
  }

  async height(): Promise<number> {
    return this.chain.tip.height;
  }

  async hashAt(height: number): Promise<Hash | undefined> {
    return this.chain.nodeAt(height)?.hash;
  }

  async recordOf(author: string): ReturnType<WitnessedChain['recordOf']> {
    await this.queries.upToDate();
    const { signed, missing } = this.queries.witness(author);
    return { signed, missing: missing[0] ?? null };
  }

  hasNewEntries(from: number, to: number): Promise<boolean> {
    return hasNewEntries(this.chain, from, to, this.turns);
  }

  async submit(text: string, signed: KeyAndSignature): Promise<Hash> {
    return (await this.mempool.submit(text, { signed })).id;
  }
}
