// The lesson's phone: a real light wallet that asks real nodes. Its key is new in each play, and is never stored.
import { signal } from '@preact/signals';
import type { ProvenPlace, WalletItem } from '../../../client/light/light-wallet.js';
import type { WalletNode } from '../../../client/light/wallet-node.js';
import { WalletWatch, type WalletReport } from '../../../client/light/wallet-watch.js';
import type { Wallet } from '../../../consensus/coins/wallet.js';
import { t } from '../../../page/model/format.js';
import { request } from '../../../page/model/rest.js';
import { keyOf, randomWallet } from '../money/purse.js';
import type { LiveNode } from '../world.js';

/** The name under which the phone asks the lying node. No node's id contains a space. */
export const EVES_NODE = 'node of eve';

type NamedNode = readonly [name: string, node: WalletNode];

/** Reads through the page's own requests, which also reach the nodes of minichain.html. */
export function walletNodeOf({ url }: LiveNode): WalletNode {
  return {
    network: (options) => request(url, 'GET /network', {}, options),
    headers: (query, options) => request(url, 'GET /headers', { query }, options),
    activity: (key, given) => {
      const { limit, cursor, proofs, ...options } = given ?? {};
      return request(url, 'GET /wallets/:key/activity', { params: { key }, query: { limit, cursor, proofs } }, options);
    },
  };
}

export function honest(node: LiveNode): NamedNode {
  return [node.nodeId, walletNodeOf(node)];
}

export class Phone {
  readonly wallet: Wallet = randomWallet();
  readonly key: string = keyOf(this.wallet);
  /** What the wallet has concluded from its latest round of questions. */
  readonly report = signal<WalletReport | undefined>(undefined);
  /** The names of the nodes whose answers show that they have received the key. */
  readonly toldNodes = signal<ReadonlySet<string>>(new Set());
  readonly #nodes = new Map<string, WalletNode>();
  #watch: WalletWatch | undefined;

  constructor(
    readonly owner: 'you' | 'shop',
    ...nodes: readonly NamedNode[]
  ) {
    this.alsoAsk(...nodes);
  }

  alsoAsk(...nodes: readonly NamedNode[]): void {
    for (const [name, node] of nodes) {
      this.#nodes.set(name, {
        ...node,
        activity: async (key, options) => {
          const page = await node.activity(key, options);
          this.toldNodes.value = new Set(this.toldNodes.peek()).add(name);
          return page;
        },
      });
    }
  }

  /**
   * Asks each node once.
   * @returns whether all have answered, and one of them is up to date.
   * @throws MinichainError if no node answers the very first question.
   */
  async look(): Promise<boolean> {
    this.#watch ??= await WalletWatch.open(this.key, this.#nodes);
    const report = await this.#watch.once(this.#nodes);
    this.report.value = report;
    return report.balanceCents !== null && [...report.nodes.values()].every((node) => 'height' in node);
  }

  /** Looks, and reports whether the wallet counts the payment. */
  async counts(id: string | undefined, confirmations = 1): Promise<boolean> {
    return (await this.look()) && (this.#itemOf(id)?.confirmations ?? 0) >= confirmations;
  }

  /** Looks, and reports whether the wallet has taken the payment back. */
  async hasUndone(id: string | undefined): Promise<boolean> {
    return (await this.look()) && this.#itemOf(id)?.confirmations === 0;
  }

  get balanceCents(): number {
    return this.report.peek()?.balanceCents ?? 0;
  }

  get height(): number {
    return this.report.peek()?.height ?? 0;
  }

  confirmationsOf(id: string | undefined): number {
    return this.#itemOf(id)?.confirmations ?? 0;
  }

  /** @throws Error if the wallet does not count the payment. */
  proofOf(id: string): ProvenPlace {
    const place = this.#watch?.wallet.proofOf(id);
    if (place === undefined) throw new Error(t('money.paying.unexpected'));
    return place;
  }

  #itemOf(id: string | undefined): WalletItem | undefined {
    return this.report.peek()?.items.find((item) => item.id === id);
  }
}
