import type { BlockView } from '../../client/answers.js';
import type { NodeClient } from '../kit/ask/node-client.js';

const PAGE_BLOCKS = 500;
/**
 * Number of emitted blocks to remember. If a reorganisation undoes more blocks than this, output restarts at the height
 * of the lowest remembered block.
 */
const MAX_REMEMBERED_BLOCKS = 2_000;

interface ChainListener {
  block(block: BlockView): void;
  /**
   * Called when the emitted blocks at heights `from` to `to` have left the active chain. Their replacements are emitted
   * next.
   */
  left(from: number, to: number): void;
}

/**
 * Emits each block of the active chain once. It compares block hashes instead of relying on events, so a missed event
 * cannot cause a gap.
 */
export class ChainFollower {
  readonly #emitted: { readonly height: number; readonly hash: string }[] = [];

  /** Height at which to continue if no block is remembered. */
  #start: number;

  /**
   * @param shown blocks that were already shown.
   * @param start the next height to show.
   */
  constructor(
    private readonly client: NodeClient,
    private readonly listener: ChainListener,
    { shown, start }: { readonly shown: readonly BlockView[]; readonly start: number },
  ) {
    this.#start = start;
    for (const block of shown) this.#push(block);
  }

  /**
   * Emits all changes since the last call.
   * @throws CliError
   */
  async advance(): Promise<void> {
    await this.#rewind();
    for (;;) {
      const last = this.#emitted.at(-1);
      const from = last === undefined ? this.#start : last.height + 1;
      const { body } = await this.client.ask('GET /chain', { query: { from, limit: PAGE_BLOCKS } });
      // A reorganisation happened between two pages.
      if (last !== undefined && body.blocks[0] !== undefined && body.blocks[0].previousHash !== last.hash) {
        await this.#rewind();
        continue;
      }
      for (const block of body.blocks) {
        this.#push(block);
        this.listener.block(block);
      }
      if (body.blocks.length < PAGE_BLOCKS) return;
    }
  }

  /** Forgets blocks that have left the active chain. */
  async #rewind(): Promise<void> {
    const top = this.#emitted.at(-1)?.height;
    if (top === undefined) return;
    this.#start = this.#emitted[0]!.height;
    for (let reach = 1; this.#emitted.length > 0; reach = Math.min(PAGE_BLOCKS, reach * 8)) {
      const low = Math.max(this.#emitted[0]!.height, this.#emitted.at(-1)!.height - reach + 1);
      const { body } = await this.client.ask('GET /chain', { query: { from: low, limit: reach } });
      const active = new Set(body.blocks.map(({ hash }) => hash));
      while (this.#emitted.length > 0 && this.#emitted.at(-1)!.height >= low) {
        if (active.has(this.#emitted.at(-1)!.hash)) return this.#emitLeft(top);
        this.#emitted.pop();
      }
    }
    this.#emitLeft(top);
  }

  #emitLeft(top: number): void {
    const last = this.#emitted.at(-1);
    const from = last === undefined ? this.#start : last.height + 1;
    if (from <= top) this.listener.left(from, top);
  }

  #push({ index, hash }: BlockView): void {
    this.#emitted.push({ height: index, hash });
    if (this.#emitted.length > MAX_REMEMBERED_BLOCKS) this.#emitted.shift();
  }
}
