// What docs/lab-reference.md says about the lab's commands, without leases. It shares no code with the lab.
import { isDeepStrictEqual } from 'node:util';
import type { LabView } from '../../src/client/answers.js';

export interface ModelNode {
  readonly id: string;
  state: 'running' | 'paused' | 'ended';
  mining: { mode: string; hashRate: number; share: number | null };
  limit: LabView['limit'];
  /** The delay of each link with a fault, or 'cut'. */
  links: Map<string, number | 'cut'>;
}

export class LabModel {
  readonly nodes: ModelNode[];
  groups: string[][] | null = null;
  shape: { name: 'line' | 'star'; delayMs: number } | undefined;
  /** What a node gets if it is added. */
  readonly #newcomer: ModelNode;
  #race = { shares: {} as Record<string, number>, hashRate: 0 };

  constructor(private readonly configuredRate: number) {
    this.nodes = ['node-1', 'node-2', 'node-3'].map((id) => this.#usual(id));
    this.#newcomer = this.#usual('newcomer');
  }

  get running(): ModelNode[] {
    return this.nodes.filter(({ state }) => state === 'running');
  }

  setState(node: ModelNode, state: ModelNode['state']): void {
    node.state = state;
    this.#divide();
  }

  add(via: ModelNode): void {
    const id = `node-${this.nodes.length + 1}`;
    this.nodes.push({ ...structuredClone(this.#newcomer), id });
    this.groups?.find((group) => group.includes(via.id))?.push(id);
    this.#divide();
  }

  share(shares: Record<string, number>, hashRate: number): void {
    this.#race = { shares, hashRate };
    for (const node of this.#everyone) node.mining.share = 0;
    this.#divide();
  }

  /** @param node undefined for all nodes. */
  setMining(node: ModelNode | undefined, change: { mode: string } | { hashRate: number }): void {
    if (node === undefined) this.#divide(this.nodes);
    const racers = this.#everyone.filter(({ mining }) => mining.share !== null);
    const runningRacers = racers.filter((racer) => this.running.includes(racer));
    const isLast = runningRacers.length === 1 && runningRacers[0] === node;
    for (const one of isLast ? racers : node ? [node] : this.#everyone)
      Object.assign(one.mining, change, { share: null });
    // Only a mode can be the same by chance.
    const isCommon = 'mode' in change && this.nodes.every(({ mining }) => mining.mode === change.mode);
    if (isCommon) this.#newcomer.mining.mode = change.mode;
  }

  setLimit(node: ModelNode | undefined, limit: LabView['limit']): void {
    for (const one of node ? [node] : this.#everyone) one.limit = limit;
    if (this.nodes.every((one) => isDeepStrictEqual(one.limit, limit))) this.#newcomer.limit = limit;
  }

  heal(): void {
    this.groups = null;
    for (const { links } of this.nodes) links.clear();
  }

  reset(): void {
    for (const node of this.#everyone) Object.assign(node, this.#usual(node.id));
    this.groups = null;
    this.shape = undefined;
  }

  mayLink(one: ModelNode, other: ModelNode): boolean {
    const [i, j] = [this.nodes.indexOf(one), this.nodes.indexOf(other)];
    return (
      one.links.get(other.id) !== 'cut' &&
      other.links.get(one.id) !== 'cut' &&
      (this.groups?.some((group) => group.includes(one.id) && group.includes(other.id)) ?? true) &&
      (this.shape === undefined || (this.shape.name === 'line' ? Math.abs(i - j) === 1 : i === 0 || j === 0))
    );
  }

  get #everyone(): ModelNode[] {
    return [...this.nodes, this.#newcomer];
  }

  #usual(id: string): ModelNode {
    const mining = { mode: 'entries', hashRate: this.configuredRate, share: null };
    return { id, state: 'running', mining, limit: undefined, links: new Map() };
  }

  #divide(among = this.running): void {
    const { shares, hashRate } = this.#race;
    for (const node of this.#everyone.filter(({ mining }) => mining.share !== null)) {
      const ids = [...new Set([...among, node])].map(({ id }) => id);
      const rest = ids.reduce((left, id) => left - (shares[id] ?? 0), 100);
      const share = shares[node.id] ?? Math.round((100 * rest) / ids.filter((id) => !(id in shares)).length) / 100;
      node.mining =
        share === 0
          ? { mode: 'off', hashRate: this.configuredRate, share }
          : { mode: 'always', hashRate: Math.ceil((hashRate * share) / 100), share };
    }
  }
}
