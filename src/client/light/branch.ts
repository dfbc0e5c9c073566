/*
 * The headers of one node, as far as a light wallet has checked them. This file has no I/O and no clock.
 *
 * A header outside the chain with the most work is a side header. Only the tip here refers to it, so it is forgotten
 * when the node moves to another branch. Side headers can be cheap to make, so only a limited number is kept. A longer
 * branch is weighed: its headers are checked and their work is added up, but they are not kept. If the branch proves
 * to be the heaviest, it is downloaded again, and then kept. Bitcoin Core calls this "headers presync".
 */
import { ancestorAt } from '../../consensus/block-tree.js';
import { isBetterTip } from '../../consensus/fork-choice.js';
import { hash256 } from '../../consensus/hash.js';
import { heightsNeededFor } from '../../consensus/proofs/work/header-tree.js';
import { bytesOfHex } from '../bytes.js';
import type { LightWallet, WalletHeader } from './light-wallet.js';

export const MAX_SIDE_HEADERS = 2_000;

export class Branch {
  #tip: WalletHeader;
  /** The last header that was on the chain with the most work when it arrived. */
  #start: WalletHeader;
  /** How many headers after `#start` may be kept. */
  #allowed = MAX_SIDE_HEADERS;
  /** Headers up to this height do not count as new, so that a node gains nothing by sending them again. */
  #newestHeight = 0;
  #newHeaders = 0;

  constructor(private readonly wallet: LightWallet) {
    this.#tip = this.#start = wallet.tip;
  }

  get tip(): WalletHeader {
    return this.#tip;
  }

  /** How many headers the node has brought that the wallet did not have. */
  get newHeaders(): number {
    return this.#newHeaders;
  }

  /** Whether the branch is too long to keep, so that the tip has lost most of its ancestors. */
  get isWeighed(): boolean {
    return this.#tip.height - this.#start.height > this.#allowed;
  }

  /** Makes the node's header at `height` the tip. Returns false if the wallet has not checked that header. */
  resumeAt(height: number, hex: string): boolean {
    const hash = hash256(bytesOfHex(hex));
    const active = this.wallet.headerAt(height);
    if (active?.hash === hash) this.#restartAt(active);
    return this.#tip.hash === hash;
  }

  /**
   * Checks the header after the tip.
   * @returns false if the tip has gone back, because the branch has to be downloaded again.
   * @throws as LightWallet.checkHeader.
   */
  extend(hex: string, nowSeconds: number): boolean {
    const { wallet } = this;
    const wasWeighed = this.isWeighed;
    const header = wallet.checkHeader(hex, this.#tip, nowSeconds);
    if (!wallet.isActive(header) && header.height > this.#newestHeight) {
      this.#newestHeight = header.height;
      this.#newHeaders += 1;
    }
    if (!wasWeighed) wallet.follow(header);

    if (wallet.isActive(header)) this.#restartAt(header);
    else if (wasWeighed && isBetterTip(header, wallet.tip)) {
      // The branch has paid for its length with work.
      this.#allowed = header.height - this.#start.height + MAX_SIDE_HEADERS;
      this.#tip = this.#start;
      this.#newestHeight = this.#start.height;
      return false;
    } else this.#tip = header;

    if (this.isWeighed) this.#tip = this.#withoutPast(header);
    return true;
  }

  #restartAt(active: WalletHeader): void {
    if (active.height > this.#start.height) this.#allowed = MAX_SIDE_HEADERS;
    this.#tip = this.#start = active;
  }

  /** Copies a header with only those ancestors that the rules read to check its descendants. */
  #withoutPast(tip: WalletHeader): WalletHeader {
    const heights = new Set(heightsNeededFor(tip.height + 1, this.wallet.params).sort((one, other) => one - other));
    let parent: WalletHeader | undefined;
    for (const height of heights) {
      if (height < tip.height) parent = { ...(ancestorAt(tip, height) as WalletHeader), parent };
    }
    return { ...tip, parent };
  }
}
