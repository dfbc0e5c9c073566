// Feeds a LightWallet from one node, which it does not trust: first the node's headers, then its proofs.
import type { Hash } from '../../consensus/codec.js';
import { ProofError } from '../../consensus/proofs/proof-error.js';
import { PAGE_HEADERS } from '../../consensus/proofs/work/read-headers.js';
import { SIGNATURE_COST, type Steps } from '../../consensus/steps.js';
import { runInSlices } from '../time-slices.js';
import { Branch } from './branch.js';
import type { LightWallet, WalletHeader } from './light-wallet.js';
import { reportOfFailure, type NodeReport } from './node-report.js';
import { askClaims, askHeaders, askIsCatchingUp, type Claim, type WalletNode } from './wallet-node.js';

/** After a new block, the first few items usually reach what the wallet has already read. */
const FIRST_PAGE_ITEMS = 4;
/** Pages grow by this factor, so that the download is at most a few times what is new. */
const PAGE_GROWTH = 4;
const PAGE_ITEMS = 1_000;
/** An honest node sends pages without a new proof only for pending payments and side blocks. */
const MAX_EMPTY_PAGES = 200;
/** A turn starts again if the node's tip has changed during it, up to this many times. */
const MAX_ATTEMPTS = 3;

export class AskedNode {
  readonly #branch: Branch;
  /** The node has listed the wallet's transactions in this block and in all its ancestors. */
  #listedTo: WalletHeader | undefined;
  #isCatchingUp = false;
  #outcome: NodeReport | 'answered' = { state: 'asking' };
  #turn: Promise<void> | undefined;
  #newProofs = 0;

  constructor(
    private readonly wallet: LightWallet,
    readonly node: WalletNode,
  ) {
    this.#branch = new Branch(wallet);
  }

  /** Compares the node with the wallet's tip, which another node may have moved since this one's last turn. */
  get report(): NodeReport {
    if (this.#outcome !== 'answered') return this.#outcome;
    const { tip } = this.#branch;
    if (!this.wallet.isActive(tip)) return { state: 'other-branch', height: tip.height };
    const isCurrent = this.#listedTo?.hash === this.wallet.tip.hash && !this.#isCatchingUp;
    return { state: isCurrent ? 'current' : 'behind', height: tip.height };
  }

  /** Grows with each new proof and each whole page of new headers. Single headers are too cheap to count. */
  get progress(): number {
    return this.#newProofs + Math.floor(this.#branch.newHeaders / PAGE_HEADERS);
  }

  /** Whether the node has sent the wallet's tip, and is being asked for the proofs up to it. */
  get owesProofs(): boolean {
    return this.#turn !== undefined && this.#branch.tip.hash === this.wallet.tip.hash && !this.#hasListedAll;
  }

  get #hasListedAll(): boolean {
    return this.#listedTo?.hash === this.wallet.forkPointOf(this.#branch.tip).hash;
  }

  /** Forgets how the last turn ended, so that the report describes only the next. */
  reset(): void {
    this.#outcome = { state: 'asking' };
  }

  /** Reads what is new, or waits for the turn that is under way. A failure appears in the report; an abort does not. */
  takeTurn(signal: AbortSignal): Promise<void> {
    return (this.#turn ??= this.#read(signal).finally(() => (this.#turn = undefined)));
  }

  async #read(signal: AbortSignal): Promise<void> {
    try {
      for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
        await this.#readHeaders(signal);
        if (this.#branch.isWeighed) break;
        if (this.#hasListedAll) this.#isCatchingUp = await askIsCatchingUp(this.node, this.wallet.key, signal);
        else await this.#readProofs(signal);
        if (this.#hasListedAll) break;
      }
      this.#outcome = 'answered';
    } catch (error) {
      if (!signal.aborted) this.#outcome = reportOfFailure(error as Error);
    }
  }

  /**
   * Each page starts with a header that the wallet has already checked. A page that is not full is the last.
   * @param last the header at which to stop. On a quickly growing chain, the proofs would otherwise never catch up.
   */
  async #readHeaders(signal: AbortSignal, last?: Hash): Promise<void> {
    let headers = await this.#findKnownHeader(signal);
    for (;;) {
      const isKept = await runInSlices(this.#checkHeaders(headers.slice(1), last), signal);
      if (isKept && (headers.length < PAGE_HEADERS || this.#branch.tip.hash === last)) return;
      const { height } = this.#branch.tip;
      ({ headers } = await askHeaders(this.node, height, signal));
      if (headers[0] === undefined || !this.#branch.resumeAt(height, headers[0])) {
        throw new Error('its chain changed during the download');
      }
    }
  }

  /** Steps back, twice as far each time, until a page starts with a known header. Returns that page. */
  async #findKnownHeader(signal: AbortSignal): Promise<readonly string[]> {
    const { tip } = this.#branch;
    let from = this.wallet.isActive(tip) ? this.wallet.tip.height : tip.height;
    for (let step = 1; ; step *= 2) {
      const { headers, length } = await askHeaders(this.node, from, signal);
      if (headers[0] !== undefined && this.#branch.resumeAt(from, headers[0])) return headers;
      if (from === 0) throw new ProofError('network', 'its chain starts with another genesis block');
      from = Math.max(0, Math.min(from - step, length - 1, this.wallet.tip.height));
    }
  }

  *#checkHeaders(headers: readonly string[], last: Hash | undefined): Steps<boolean> {
    const nowSeconds = Math.floor(Date.now() / 1_000);
    for (const header of headers) {
      if (this.#branch.tip.hash === last) break;
      yield 1;
      if (!this.#branch.extend(header, nowSeconds)) return false;
    }
    return true;
  }

  /**
   * Reads the list, newest first, down to what the node has listed before. The node's tip and the wallet's can change
   * between pages, so only the blocks that all those tips share count as listed.
   */
  async #readProofs(signal: AbortSignal): Promise<void> {
    const { wallet } = this;
    const ids = new Set<Hash>();
    let to: WalletHeader | undefined;
    let limit = FIRST_PAGE_ITEMS;
    for (let cursor: string | undefined, emptyPages = 0; emptyPages < MAX_EMPTY_PAGES;) {
      const { tip, isCatchingUp, claims, next } = await askClaims(this.node, wallet.key, { limit, cursor }, signal);
      if (tip !== this.#branch.tip.hash) await this.#readHeaders(signal, tip);
      const pageTip = this.#headerOf(tip);
      if (pageTip === undefined) return;

      const [shared, sharedBefore] = [wallet.forkPointOf(pageTip), wallet.forkPointOf(to ?? pageTip)];
      to = shared.height < sharedBefore.height ? shared : sharedBefore;
      const listedHeight = this.#listedTo === undefined ? 0 : wallet.forkPointOf(this.#listedTo).height;
      const fresh = claims.filter(({ height }) => height > listedHeight);
      const before = ids.size;
      await runInSlices(this.#checkProofs(this.#withHeaders(fresh), ids), signal);

      if (next === undefined || fresh.length < claims.length) {
        this.#listedTo = to;
        this.#isCatchingUp = isCatchingUp;
        return;
      }
      if (ids.size === before) emptyPages += 1;
      cursor = next;
      limit = this.#listedTo === undefined ? PAGE_ITEMS : Math.min(limit * PAGE_GROWTH, PAGE_ITEMS);
    }
    throw new Error('its list does not end');
  }

  /** Leaves out side blocks. If one of them wins later, the node is asked again. */
  #withHeaders(claims: readonly Claim[]): (readonly [WalletHeader, Claim])[] {
    return claims.flatMap((claim) => {
      const header = this.wallet.headerAt(claim.height);
      return header?.hash === claim.hash ? [[header, claim] as const] : [];
    });
  }

  *#checkProofs(claims: readonly (readonly [WalletHeader, Claim])[], ids: Set<Hash>): Steps<void> {
    for (const [header, { proof }] of claims) {
      yield SIGNATURE_COST;
      const before = this.wallet.proofCount;
      ids.add(this.wallet.acceptProof(header, proof));
      this.#newProofs += this.wallet.proofCount - before;
    }
  }

  /** Returns undefined if the node has left that block's branch since. */
  #headerOf(hash: Hash): WalletHeader | undefined {
    let at: WalletHeader | undefined = this.#branch.tip;
    while (at !== undefined && at.hash !== hash) at = at.parent;
    return at;
  }
}
