// Prints what has changed between a light wallet's reports, as text or as JSON lines.
import type { NodeReport, WalletNews, WalletReport } from '../../client/light/wallet-watch.js';
import { formatAmount } from '../../consensus/coins/amount.js';
import { clockTime, count, plural, printable, shortHash, wrapped } from '../kit/output/format.js';
import { widthOf, type Output } from '../kit/output/terminal.js';
import type { NameOf } from '../kit/wallets/coin-network.js';

/** The text shows this many of the newest items for each kind of change in one report. */
const MAX_ITEMS = 10;
/** Nodes are asked at different moments, so each new block leaves most of them behind for a moment. */
const LAG_MS = 3_000;

const STATE_WORDS: Readonly<Record<NodeReport['state'], string>> = {
  asking: 'has not answered yet',
  current: 'is up to date',
  behind: 'is behind',
  'other-branch': 'is on another branch',
  refused: 'fails a check',
  'no-answer': 'gives no usable answer',
  'other-network': 'is on another network',
};

interface LineOptions {
  readonly json?: boolean;
  readonly once?: boolean;
  /** The nodes' addresses by name. */
  readonly urls: ReadonlyMap<string, string>;
  readonly nameOf: NameOf;
}

export class WalletLines {
  readonly #states = new Map<string, NodeReport['state']>();
  /** The timers of nodes that are behind, and have not been shown as such. */
  readonly #lagging = new Map<string, NodeJS.Timeout>();
  #shownBalance: string | undefined;
  #isTipMissing = false;

  constructor(
    private readonly output: Output,
    private readonly options: LineOptions,
  ) {}

  show(report: WalletReport): void {
    for (const [name, node] of report.nodes) this.#noteNode(name, node);
    for (const change of ['undone', 'confirmed', 'counted']) {
      this.#showNews(report.news.filter((news) => news.change === change));
    }
    this.#showBalance(report);
    this.#showMissingTip(report);
  }

  end(): void {
    for (const timer of this.#lagging.values()) clearTimeout(timer);
  }

  #noteNode(name: string, node: NodeReport): void {
    if (node.state === 'behind' && this.#states.get(name) === 'current') {
      const show = (): void => this.#showNode(name, node);
      if (!this.#lagging.has(name)) this.#lagging.set(name, setTimeout(show, LAG_MS));
      return;
    }
    clearTimeout(this.#lagging.get(name));
    this.#lagging.delete(name);
    this.#showNode(name, node);
  }

  #showNode(name: string, node: NodeReport): void {
    if (this.#states.get(name) === node.state) return;
    this.#states.set(name, node.state);
    const event = { node: name, url: this.options.urls.get(name), ...node };
    this.#print('node', event, `${name} ${describeNode(node)}`);
  }

  #showNews(news: readonly WalletNews[]): void {
    const { json, nameOf } = this.options;
    const shown = json ? news : news.slice(-MAX_ITEMS);
    const hidden = news.length - shown.length;
    if (hidden > 0) this.#printText(`${plural(hidden, 'earlier item')} ${news[0]!.change}: --json lists all`);
    for (const one of shown) this.#print(one.change, one.item, describeNews(one, nameOf));
  }

  #showBalance(report: WalletReport): void {
    const { height, tip, balanceCents, immatureCents } = report;
    const state = balanceCents === null ? 'unknown' : `${balanceCents} ${tip}`;
    if (state === this.#shownBalance || (balanceCents === null && this.options.once)) return;
    this.#shownBalance = state;
    this.#print('balance', { height, tip, balanceCents, immatureCents }, describeBalance(report));
  }

  /** The wallet keeps the chain with the most work, even if the nodes have deleted it. */
  #showMissingTip({ height, tip, nodes }: WalletReport): void {
    const reports = [...nodes.values()];
    const answers = reports.filter((node) => 'height' in node);
    if (answers.length === 0 || reports.some(({ state }) => state === 'asking')) return;
    const wasMissing = this.#isTipMissing;
    this.#isTipMissing = answers.every((node) => node.state === 'other-branch' || node.height < height);
    if (!this.#isTipMissing || wasMissing) return;
    const news = `no node that answers has this wallet's tip, block ${count(height)}`;
    this.#print('missing-tip', { height, tip }, `${news}: if the chain was reset, start this command again`);
  }

  #print(type: string, event: object, text: string): void {
    if (this.options.json) this.output.write(`${JSON.stringify({ type, atMs: Date.now(), ...event })}\n`);
    else this.#printText(text);
  }

  #printText(text: string): void {
    const line = this.options.once ? text : `${clockTime(Date.now())} ${text}`;
    this.output.write(wrapped(line, widthOf(this.output)));
  }
}

function describeNode(node: NodeReport): string {
  const words = STATE_WORDS[node.state];
  if (node.state === 'other-network') return `${words}: if you have changed the chain, start this command again`;
  if ('reason' in node) return `${words}: ${printable(node.reason)}`;
  return node.state === 'asking' || node.state === 'current' ? words : `${words}, at block ${count(node.height)}`;
}

function describeNews({ change, item }: WalletNews, nameOf: NameOf): string {
  const { kind, other, amountCents, height, confirmations } = item;
  const party = other === null ? 'reward' : `${kind === 'sent' ? 'to' : 'from'} ${nameOf(other)}`;
  const isToItself = kind === 'sent' && amountCents === 0;
  const what = `${isToItself ? 'a payment to itself' : `${formatAmount(amountCents)} ${party}`} (${shortHash(item.id)})`;
  if (change === 'undone') return `${what} is UNDONE: its block ${count(height)} has lost`;
  const depth = plural(confirmations, 'confirmation');
  return change === 'counted' ? `${what} is in block ${count(height)}, ${depth}` : `${what} has ${depth}`;
}

function describeBalance({ height, balanceCents, immatureCents }: WalletReport): string {
  if (balanceCents === null) return 'the balance is unknown, because no node is up to date';
  const immature = immatureCents ? `, including ${formatAmount(immatureCents)} in immature rewards` : '';
  return `balance ${formatAmount(balanceCents)} at block ${count(height)}${immature}`;
}
