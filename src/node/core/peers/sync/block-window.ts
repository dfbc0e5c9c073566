import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Peer } from '../peer.js';

/** How far beyond the last connected block bodies are fetched. Together with WINDOW_BYTES, this bounds memory use. */
const WINDOW_BLOCKS = 2_048;
const WINDOW_BYTES = 64 * 1024 * 1024;

export interface BlockRequest {
  readonly peer: Peer;
  readonly wanted: readonly WantedBlock[];
  readonly requestedAtMs: number;
}

export interface WantedBlock {
  readonly node: BlockNode;
  state: 'needed' | 'asked' | 'received';
  /** The request that is currently responsible for this block. */
  holder: BlockRequest | undefined;
  /** Peers whose requests for this block are late but still in flight. */
  late: Set<Peer> | undefined;
  /** The received bytes, kept until the block is connected. */
  raw: Uint8Array | undefined;
  sender: Peer | undefined;
}

/**
 * Tracks which blocks of a download are needed, requested or received, within a window that advances as blocks are
 * connected.
 */
export class BlockWindow {
  /** The blocks after the last connected one that have entered the window so far. */
  readonly #ahead: WantedBlock[] = [];
  #connected = 0;
  /** Total size of the received bodies that are not connected yet. */
  #heldBytes = 0;

  constructor(private readonly branch: readonly BlockNode[]) {}

  get isComplete(): boolean {
    return this.#connected === this.branch.length;
  }

  /**
   * Returns the block at `offset`, where 0 is the next block to connect, or undefined if it has not entered the window.
   */
  ahead(offset: number): WantedBlock | undefined {
    return this.#ahead[offset];
  }

  /**
   * Assigns to the peer the lowest blocks that can be requested from it, up to `limit`. Returns undefined if there are
   * none.
   */
  claim(peer: Peer, limit: number, nowMs: number): BlockRequest | undefined {
    const wanted: WantedBlock[] = [];
    // The next block to connect may always be requested, or a full window would never drain.
    const reach = this.#heldBytes < WINDOW_BYTES ? WINDOW_BLOCKS : 1;
    const end = Math.min(this.branch.length - this.#connected, reach);
    for (let offset = 0; offset < end && wanted.length < limit; offset++) {
      const block = this.#ahead[offset] ?? this.#append();
      if (block.state === 'needed' && block.late?.has(peer) !== true) wanted.push(block);
    }
    if (wanted.length === 0) return undefined;
    const request = { peer, wanted, requestedAtMs: nowMs };
    for (const block of wanted) {
      block.state = 'asked';
      block.holder = request;
    }
    return request;
  }

  /** Marks a request as late, so that its missing blocks may also be requested from other peers. */
  late(request: BlockRequest): void {
    for (const block of request.wanted) if (block.holder === request) (block.late ??= new Set()).add(request.peer);
    this.#release(request);
  }

  /** Marks a request as finished, with or without a response. */
  finish(request: BlockRequest): void {
    this.#release(request);
    for (const block of request.wanted) block.late?.delete(request.peer);
  }

  /** Stores a received block. Returns false if it had already been received. */
  receive(block: WantedBlock, raw: Uint8Array, sender: Peer): boolean {
    if (block.state === 'received') return false;
    block.state = 'received';
    block.raw = raw;
    block.sender = sender;
    this.#heldBytes += raw.length;
    return true;
  }

  /** Advances the window after the next `count` blocks have been connected. */
  connected(count: number): void {
    for (const block of this.#ahead.splice(0, count)) this.#drop(block);
    this.#connected += count;
  }

  /** Discards the blocks received from this peer at `offset` or later, so that they are requested again. */
  distrust(sender: Peer, offset: number): void {
    for (const block of this.#ahead.slice(offset)) {
      if (block.raw === undefined || block.sender !== sender) continue;
      this.#drop(block);
      block.state = 'needed';
    }
  }

  #append(): WantedBlock {
    const node = this.branch[this.#connected + this.#ahead.length]!;
    const block: WantedBlock = {
      node,
      state: 'needed',
      holder: undefined,
      late: undefined,
      raw: undefined,
      sender: undefined,
    };
    this.#ahead.push(block);
    return block;
  }

  #release(request: BlockRequest): void {
    for (const block of request.wanted) {
      if (block.holder !== request) continue;
      block.holder = undefined;
      if (block.state === 'asked') block.state = 'needed';
    }
  }

  #drop(block: WantedBlock): void {
    this.#heldBytes -= block.raw!.length;
    block.raw = undefined;
  }
}
