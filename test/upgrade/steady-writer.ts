import type { NodeProcess } from '../support/node-process.js';
import { waitFor } from '../support/wait.js';
import { TIMEOUT_MS, type MixedNetwork } from './mixed-network.js';

const POST_INTERVAL_MS = 100;

export interface Proof {
  readonly node: string;
  readonly id: string;
  readonly text: string;
}

/** Posts entries to the running nodes in turn, and collects their proofs as soon as a node serves them. */
export class SteadyWriter {
  readonly proofs: Proof[] = [];
  /** Ids of all entries that a node has acknowledged. */
  readonly acknowledged: string[] = [];
  /** Ids of acknowledged entries that have no proof yet, oldest first. */
  readonly #unproven: string[] = [];
  #posts = 0;
  #step: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(private readonly network: MixedNetwork) {}

  start(): void {
    this.#timer = setInterval(() => {
      this.#step ??= this.#postAndCollect().finally(() => (this.#step = undefined));
    }, POST_INTERVAL_MS);
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#step;
  }

  /** Stops, and waits for a proof of every acknowledged entry. */
  async finish(): Promise<void> {
    await this.stop();
    for (const id of this.#unproven.splice(0)) await this.#awaitProof(this.network.running[0]!, id);
  }

  /** Posts a new entry, and waits until each of these nodes serves its proof. @returns the first node's proof. */
  async proveNewEntry(nodes = this.network.running): Promise<Proof> {
    const id = await this.#post(nodes[0]!);
    const [first] = await Promise.all(nodes.map((node) => this.#awaitProof(node, id)));
    return first!;
  }

  async #post(node: NodeProcess): Promise<string> {
    const id = await node.submit(`entry ${this.#posts++}`);
    this.acknowledged.push(id);
    return id;
  }

  async #awaitProof(node: NodeProcess, id: string): Promise<Proof> {
    try {
      return await waitFor(`${node.nodeId} serves the proof of ${id}`, () => this.#collect(node, id), TIMEOUT_MS);
    } catch (error) {
      const status = JSON.stringify(await this.network.statusOf(node.nodeId));
      throw new Error(`${node.nodeId} reports ${status}\n${node.output.slice(-2000)}`, { cause: error });
    }
  }

  async #postAndCollect(): Promise<void> {
    const { running } = this.network;
    const node = running[this.#posts % running.length]!;
    try {
      this.#unproven.push(await this.#post(node));
      while (this.#unproven.length > 0 && (await this.#collect(node, this.#unproven[0]!))) this.#unproven.shift();
    } catch (error) {
      // Only a node that is being stopped may fail a request.
      if (this.network.running.includes(node)) throw error;
    }
  }

  async #collect(node: NodeProcess, id: string): Promise<Proof | undefined> {
    const response = await fetch(`${node.url}/transactions/${id}/proof?format=tlog`, {
      headers: { connection: 'close' },
    });
    const proof = { node: node.nodeId, id, text: await response.text() };
    if (response.status !== 200) return undefined;
    this.proofs.push(proof);
    return proof;
  }
}
