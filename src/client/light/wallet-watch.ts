// Runs a LightWallet against several nodes. Each node is asked at its own pace.
import { isHash, type Hash } from '../../consensus/codec.js';
import { SETTLED } from '../../consensus/params.js';
import type { NetworkView } from '../answers.js';
import { checkArgument, checkOptions } from '../arguments.js';
import { pause } from '../http/retry.js';
import { MinichainError } from '../minichain-error.js';
import { AskedNode } from './asked-node.js';
import { GRACE_MS, chooseNetwork, type NetworkChoice } from './choose-network.js';
import { LightWallet, type WalletItem } from './light-wallet.js';
import type { NodeReport } from './node-report.js';
import { REQUEST_MS, type WalletNode } from './wallet-node.js';

/** The pause between two turns of one node. */
const POLL_MS = 1_000;
/** How often the wallet looks at what the turns have brought. */
const LOOK_MS = 100;

export type { NodeReport };

export interface WalletNews {
  /**
   * `counted`: the item is new, counts again, or has moved to another block. `confirmed`: its confirmations have
   * changed, up to the sixth.
   */
  readonly change: 'counted' | 'confirmed' | 'undone';
  readonly item: WalletItem;
}

export interface WalletReport {
  readonly height: number;
  readonly tip: Hash;
  /** Includes `immatureCents`. Both are null unless a node is `current`, because transactions may be missing. */
  readonly balanceCents: number | null;
  readonly immatureCents: number | null;
  /** Oldest first. */
  readonly items: readonly WalletItem[];
  /** What has changed since the last report. */
  readonly news: readonly WalletNews[];
  readonly nodes: ReadonlyMap<string, NodeReport>;
}

/** What a report has said about an item. */
interface Standing {
  /** Up to SETTLED. */
  readonly confirmations: number;
  /** Undefined if the item does not count. */
  readonly block?: Hash | undefined;
}

type Asked = ReadonlyMap<string, AskedNode>;

/** A light wallet that asks nodes. Run one `once` or `follow` at a time. It saves nothing. */
export class WalletWatch {
  /** The nodes of the latest call. */
  #asked: Asked = new Map();
  /** The items of the last report. */
  #reported: ReadonlyMap<Hash, Standing> = new Map();

  /** The first report does not wait again for a node that was silent at the start. */
  #silent: ReadonlySet<WalletNode>;

  private constructor(
    readonly wallet: LightWallet,
    silent: ReadonlySet<WalletNode>,
  ) {
    this.#silent = silent;
  }

  /**
   * @param key the wallet's public key as 64 hex digits, or a function that finds it once the network is known.
   * @param nodes the nodes by name, for example a MinichainClient for each.
   * @throws MinichainError `other-network`, `unreachable`, `no-coins`, `bad-wallet`
   */
  static async open(
    key: string | ((network: NetworkView) => string | Promise<string>),
    nodes: ReadonlyMap<string, WalletNode>,
    options: NetworkChoice = {},
  ): Promise<WalletWatch> {
    checkArgument('key', key, 'a string', 'a function');
    checkArgument('nodes', nodes, 'a Map');
    checkOptions(options);
    const { view, params, silent } = await chooseNetwork(nodes, options);
    const { coins } = params;
    if (coins === undefined) throw new MinichainError({ code: 'no-coins', detail: 'this network has no coins' });
    const digits = (typeof key === 'function' ? await key(view) : key).toLowerCase();
    if (!isHash(digits)) {
      const advice = 'pass 64 hex digits, as walletKeyOf returns them';
      throw new MinichainError({ code: 'bad-wallet', detail: 'this is not a public key', advice });
    }
    return new WalletWatch(new LightWallet(digits, { ...params, coins }), silent);
  }

  /**
   * Asks each node, and reports. It does not wait long for a node that brings nothing new, and reports it as `asking`.
   * @throws only the signal's reason.
   */
  async once(nodes: ReadonlyMap<string, WalletNode>, signal?: AbortSignal): Promise<WalletReport> {
    for await (const report of this.follow(nodes, signal)) return report;
    throw signal?.reason;
  }

  /** Asks each node about every second, and yields a report whenever something has changed, until the signal aborts. */
  async *follow(nodes: ReadonlyMap<string, WalletNode>, signal?: AbortSignal): AsyncGenerator<WalletReport, void> {
    const ended = new AbortController();
    const asking = signal === undefined ? ended.signal : AbortSignal.any([signal, ended.signal]);
    const asked = [...this.#choose(nodes).values()];
    const loops = asked.map((node) => askAlways(node, asking));
    try {
      await this.#untilAnswered(asked, asking);
      let shown = this.#summary();
      yield this.#report();
      for (let heldMs = 0; ;) {
        await pause(LOOK_MS, asking);
        // Between a header and its proofs, a payment that has only moved to another block would appear as undone.
        const isBetween = !this.#isCurrent() && asked.some((node) => node.owesProofs);
        heldMs = isBetween ? heldMs + LOOK_MS : 0;
        if ((isBetween && heldMs < GRACE_MS) || this.#summary() === shown) continue;
        shown = this.#summary();
        yield this.#report();
      }
    } catch (error) {
      if (!asking.aborted) throw error;
    } finally {
      ended.abort();
      await Promise.all(loops);
    }
  }

  /** What a node has listed is remembered only while its name stands for the same object. */
  #choose(nodes: ReadonlyMap<string, WalletNode>): Asked {
    const chosen = Array.from(nodes, ([name, node]) => {
      const known = this.#asked.get(name);
      const asked = known?.node === node ? known : new AskedNode(this.wallet, node);
      asked.reset();
      return [name, asked] as const;
    });
    return (this.#asked = new Map(chosen));
  }

  /** Waits for each node's first turn. The first report would otherwise show only what the quickest node has listed. */
  async #untilAnswered(asked: readonly AskedNode[], signal: AbortSignal): Promise<void> {
    const turnsOf = (nodes: readonly AskedNode[]): Promise<unknown> =>
      Promise.all(nodes.map((node) => node.takeTurn(signal)));
    const answered = new AbortController();
    void turnsOf(asked.filter(({ node }) => !this.#silent.has(node)))
      // A node is also behind if a block has arrived after its turn.
      .then(() =>
        turnsOf(this.#isCurrent() ? [] : asked.filter(({ report }) => ['behind', 'asking'].includes(report.state))),
      )
      .then(() => answered.abort());
    this.#silent = new Set();

    // A slower node is waited for only while it makes progress.
    const progress = (): number[] => asked.map((node) => (node.report.state === 'asking' ? node.progress : 0));
    for (let quietMs = 0; quietMs < (this.#isCurrent() ? GRACE_MS : REQUEST_MS + GRACE_MS);) {
      const before = progress();
      await pause(LOOK_MS, answered.signal).catch(() => undefined);
      signal.throwIfAborted();
      if (answered.signal.aborted) return;
      quietMs = progress().some((now, at) => now !== before[at]) ? 0 : quietMs + LOOK_MS;
    }
  }

  #isCurrent(): boolean {
    return [...this.#asked.values()].some(({ report }) => report.state === 'current');
  }

  /** Changes whenever a report would, and is much cheaper to make. */
  #summary(): string {
    return JSON.stringify([
      this.wallet.tip.hash,
      this.wallet.proofCount,
      [...this.#asked.values()].map(({ report }) => report),
    ]);
  }

  #report(): WalletReport {
    const { wallet } = this;
    const items = wallet.items();
    const news: WalletNews[] = [];
    const standings = new Map<Hash, Standing>();
    for (const item of items) {
      const now = { confirmations: Math.min(item.confirmations, SETTLED), block: wallet.proofOf(item.id)?.hash };
      news.push(...newsOf(item, now, this.#reported.get(item.id)));
      standings.set(item.id, now);
    }
    this.#reported = standings;
    return {
      height: wallet.tip.height,
      tip: wallet.tip.hash,
      ...(this.#isCurrent() ? wallet.balance() : { balanceCents: null, immatureCents: null }),
      items,
      news,
      nodes: new Map(Array.from(this.#asked, ([name, { report }]) => [name, report])),
    };
  }
}

async function askAlways(node: AskedNode, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    await node.takeTurn(signal);
    await pause(POLL_MS, signal).catch(() => undefined);
  }
}

function newsOf(item: WalletItem, now: Standing, before: Standing = { confirmations: 0 }): WalletNews[] {
  if (now.block !== before.block) return [{ change: now.block === undefined ? 'undone' : 'counted', item }];
  return now.confirmations === before.confirmations ? [] : [{ change: 'confirmed', item }];
}
