// Says what happens to the program's chain and to its own blocks, from the blocks and the tips in its messages.
import { count, shortHash } from '../../../cli/kit/output/format.js';
import type { Hash } from '../../../consensus/codec.js';
import { HEADER_BYTES, decodeHeader, hashHeader } from '../../../consensus/header.js';
import type { OwnTip } from '../../../node/core/peers/protocol/wire.js';
import type { Body } from '../messages.js';
import { bytesOf } from './wire.js';

export class ChainNews {
  /** The parent of each block that the program has got or made. Like the program's own table, it grows with the chain. */
  readonly #parents = new Map<Hash, Hash>();
  /** The heights of the blocks that the program has mined. */
  readonly #mined = new Map<Hash, number>();
  /** The program's chain, by height. */
  readonly #chain: Hash[];

  /** @param tip the tip that the program has named last. */
  constructor(
    public tip: OwnTip,
    private readonly say: (text: string) => void,
  ) {
    this.#chain = [tip.hash];
  }

  /** Records a block. Returns its hash if it is new. */
  saw(raw: string): Hash | undefined {
    const block = headerOf(raw);
    if (block === undefined || this.#parents.has(block.hash)) return undefined;
    this.#parents.set(block.hash, block.parent);
    return block.hash;
  }

  mined(hash: Hash, height: number): void {
    this.#mined.set(hash, height);
    this.say(`Your node mined block ${count(height)} (${shortHash(hash)}).`);
  }

  named(tip: OwnTip): void {
    if (tip.hash === this.tip.hash) return;
    this.tip = tip;
    const undone = this.#follow(tip).flatMap((hash) => this.#mined.get(hash) ?? []);
    if (undone.length > 0) {
      const [first, last] = [count(undone[0]!), count(undone.at(-1)!)];
      const which =
        undone.length === 1
          ? `Your block ${first} was`
          : `${count(undone.length)} of your blocks, from ${first} to ${last}, were`;
      this.say(`${which} undone: your node has changed to another branch.`);
    }
    if (!this.#mined.has(tip.hash)) this.say(`Your tip is now block ${count(tip.height)} (${shortHash(tip.hash)}).`);
  }

  /** Reports a peer's verdict on a block that the program has sent. */
  judged(peer: string, raw: string, { result, code }: Body<'verdict'>, detail: string): void {
    const hash = headerOf(raw)?.hash;
    const height = hash === undefined ? undefined : this.#mined.get(hash);
    const block = height === undefined ? 'a block that your node passed on' : `your block ${count(height)}`;
    if (result === 'RESULT_REJECTED') this.say(`${peer} refused ${block}: ${code}${detail && ` (${detail})`}.`);
    else if (height === undefined) return;
    else if (result === 'RESULT_ORPHAN') this.say(`${peer} must fetch earlier blocks before it can check ${block}.`);
    // A duplicate has reached the peer by another way first.
    else this.say(`${peer} accepted ${block}.`);
  }

  /** Returns the blocks that leave the chain, oldest first. */
  #follow(tip: OwnTip): Hash[] {
    const branch: Hash[] = [];
    let [hash, height]: [Hash | undefined, number] = [tip.hash, tip.height];
    for (; hash !== undefined && this.#chain[height] !== hash; hash = this.#parents.get(hash), height--)
      branch.push(hash);
    // An unfinished program may name a tip that has no chain.
    if (hash === undefined) return [];
    const left = this.#chain.splice(height + 1);
    for (const each of branch.toReversed()) this.#chain.push(each);
    return left;
  }
}

function headerOf(raw: string): { readonly hash: Hash; readonly parent: Hash } | undefined {
  if (raw.length < 2 * HEADER_BYTES) return undefined;
  const header = decodeHeader(bytesOf(raw.slice(0, 2 * HEADER_BYTES)));
  return { hash: hashHeader(header), parent: header.previousHash };
}
