import type { JsonProof } from '../consensus/proofs/work/json-proof.js';
import type { MinichainClient } from './minichain-client.js';
import { MinichainError } from './minichain-error.js';
import { hash256 } from '../consensus/hash.js';
import { SETTLED } from '../consensus/params.js';
import { readTlogProof } from '../consensus/proofs/log/tlog-proof.js';
import { bytesOfHex } from './bytes.js';
import { NoBlocksWatch } from './no-blocks.js';
import { outboxFolder, type KeptEntry, type OutboxStore } from './outbox-store.js';
import { prepareEntry } from './prepare-entry.js';
import { receiptOf } from './receipt.js';
import { backOff, pause } from './retry.js';
import { verifyProof } from './verify.js';
import { keptEntries } from './wait-for.js';

/** Entries that are sent or asked for at once. */
const AT_ONCE = 8;
const SUBMIT_MS = 10_000;
const POLL_MS = 500;
/** While all entries have their receipts. */
const IDLE_POLL_MS = 5_000;
/** The newest receipts are watched: a reorganisation may undo them. */
const WATCHED_RECEIPTS = 10_000;
/** An entry that the nodes refuse is not sent all the time. */
const REFUSED_MS = 30_000;

export interface OutboxOptions {
  /** Blocks from the entry's to the tip, both counted, before an entry has its receipt. By default it has to be final, and without members 6: settled. */
  readonly confirmations?: number | undefined;
  /** Told of each receipt once it is stored. An entry gets a new one if a reorganisation has undone the first. */
  readonly onReceipt?: ((receipt: JsonProof) => void) | undefined;
  /** Told of each failure, and with the code `no-blocks` why confirmations do not come. The entries stay, and are tried again. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

/** An entry on its way. */
interface Letter {
  readonly entry: KeptEntry;
  isSent: boolean;
  /** The height of its block, once it is in one. */
  block: number | undefined;
  /** While it is in no block: nothing will have changed for it at a lower height of the chain. */
  dueHeight: number;
  /** It was refused, and is not sent again before. */
  dueMs: number;
}

/**
 * Opens an outbox: entries are kept until they are safe in the chain, also when this program or the nodes crash.
 * @param store a folder, which is made if it is not there, or your own functions.
 * @throws MinichainError `outbox-folder` when the folder cannot be read or written.
 */
export async function openOutbox(
  client: MinichainClient,
  store: string | OutboxStore,
  options: OutboxOptions = {},
): Promise<Outbox> {
  const opened = typeof store === 'string' ? await outboxFolder(store) : store;
  return new Outbox(client, opened, options, await opened.waiting());
}

export class Outbox {
  readonly #letters = new Map<string, Letter>();
  /** Those that nobody has tried to send. */
  readonly #added = new Set<Letter>();
  /** The entries of the newest receipts, with their blocks. */
  readonly #settled = new Map<string, JsonProof['tip'] & { readonly entry: KeptEntry }>();
  readonly #stop = new AbortController();
  #wake = Promise.withResolvers<void>();
  readonly #end: Promise<void>;
  /** The node and the tip for which the letters are due, and the receipts were checked. */
  #seen = { url: '', height: 0, tip: '' };
  /** Up to this height the entries of blocks get their receipts. */
  #safeHeight = 0;
  /** The members' votes decide about receipts. */
  #needsFinal = false;
  /** The members did not sign the last entry in time, so the next one does not wait for them. */
  #isUnsigned = false;
  readonly #watch: NoBlocksWatch;
  /** The letter that the node was last asked to wait for. */
  #awaited: Letter | undefined;

  /** @internal */
  constructor(
    private readonly client: MinichainClient,
    private readonly store: OutboxStore,
    private readonly options: OutboxOptions,
    waiting: readonly KeptEntry[],
  ) {
    this.#watch = new NoBlocksWatch(client);
    for (const entry of waiting) this.#take(entry);
    keptEntries.add(this.#letters);
    this.#end = this.#work();
  }

  /** Number of entries without a receipt. */
  get waiting(): number {
    return this.#letters.size;
  }

  /**
   * Keeps an entry, and sends it as soon as a node takes it. Resolves with its id once no crash loses it. The same prepared entry
   * again changes nothing.
   * @param entry a text, or what prepareEntry or signEntry made.
   * @throws MinichainError `outbox-folder` when it could not be kept; what your own `keep` throws; as prepareEntry.
   */
  async add(entry: string | KeptEntry): Promise<string> {
    const { id, body } = typeof entry === 'string' ? prepareEntry(entry) : entry;
    await this.store.keep({ id, body });
    if (!this.#letters.has(id)) this.#added.add(this.#take({ id, body }));
    this.#wake.resolve();
    return id;
  }

  /** Stops sending. What waits stays kept, for the next time that the outbox is opened. */
  async close(): Promise<void> {
    this.#stop.abort();
    this.#wake.resolve();
    keptEntries.delete(this.#letters);
    await this.#end;
  }

  #take(entry: KeptEntry): Letter {
    const letter = { entry, isSent: false, block: undefined, dueHeight: 0, dueMs: 0 };
    this.#letters.set(entry.id, letter);
    return letter;
  }

  async #work(): Promise<void> {
    const { signal } = this.#stop;
    for (let failures = 0; !signal.aborted;) {
      this.#wake = Promise.withResolvers();
      let restMs = POLL_MS;
      try {
        if (this.#letters.size + this.#settled.size > 0) await this.#round();
        failures = 0;
      } catch (error) {
        if (signal.aborted) return;
        if (this.#letters.size > 0) this.#report(error);
        const { retryAfterMs = 0 } = error as Partial<MinichainError>;
        restMs = Math.max(retryAfterMs, backOff(failures++));
      }
      // While no entry waits, the program can end.
      const isIdle = this.#letters.size === 0;
      const rest = pause(isIdle ? IDLE_POLL_MS : restMs, signal, !isIdle).catch(() => undefined);
      await (failures > 0 && !isIdle ? rest : Promise.race([this.#wake.promise, rest]));
    }
  }

  /** Brings all letters as far as they get now. @throws what keeps all of them from getting further. */
  async #round(): Promise<void> {
    const { signal } = this.#stop;
    const { length, tip, headers } = await this.client.headers({ from: this.#seen.height, limit: 1 }, { signal });
    const height = length - 1;
    const { url } = this.client;
    // Another node, or one that has another chain now, may not know them.
    const isOther = url !== this.#seen.url || hash256(bytesOfHex(headers[0] ?? '')) !== this.#seen.tip;
    if (isOther) await this.#checkReceipts();
    this.#seen = { url, height, tip };
    const { confirmations } = this.options;
    const asksFinal = confirmations === undefined && this.#letters.size > 0;
    const final = asksFinal ? (await this.client.status({ signal })).final : null;
    if (asksFinal) this.#needsFinal = Boolean(final);
    // Only a block up to the tip that was seen is missed if a reorganisation undoes it.
    this.#safeHeight = final ? Math.min(final.height, height) : height - (confirmations ?? SETTLED) + 1;
    const now = performance.now();
    const isDue = (letter: Letter): boolean => {
      if (isOther) Object.assign(letter, { dueHeight: 0, block: undefined });
      const { block, dueHeight, dueMs, isSent } = letter;
      const hasNews = block === undefined ? dueHeight <= height : block <= this.#safeHeight;
      return dueMs <= now && (!isSent || hasNews) && !this.#added.has(letter);
    };
    const letters = [...this.#letters.values()].filter(isDue);
    const due = letters.sort((one, other) => Number(one.isSent) - Number(other.isSent)).values();
    // An entry that is added meanwhile does not wait for all others.
    const next = (): Letter | undefined => {
      const [added] = this.#added;
      if (added === undefined) return due.next().value;
      this.#added.delete(added);
      return added;
    };
    const worker = async (): Promise<void> => {
      for (let letter = next(); letter !== undefined; letter = next()) await this.#bring(letter, height);
    };
    const ends = await Promise.allSettled(Array.from({ length: AT_ONCE }, worker));
    const failed = ends.find((end) => end.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
    await this.#lookForBlocks(height);
    this.#awaitOldest();
  }

  /** Starts the next round as soon as the oldest letter can get its receipt. Regular rounds continue, and report failures. */
  #awaitOldest(): void {
    if (this.#awaited?.isSent === true && this.#letters.has(this.#awaited.entry.id)) return;
    this.#awaited = this.#letters.values().find(({ isSent }) => isSent);
    if (this.#awaited === undefined) return;
    const { confirmations = SETTLED } = this.options;
    const goal = { confirmations, final: this.#needsFinal, signal: this.#stop.signal };
    this.client.waitFor(this.#awaited.entry.id, goal).then(
      () => this.#wake.resolve(),
      () => undefined,
    );
  }

  /** Lets entries wait again whose receipts are not of this chain. */
  async #checkReceipts(): Promise<void> {
    const hashes = new Map<number, string | undefined>();
    for (const { entry, height, hash } of this.#settled.values()) {
      if (!hashes.has(height)) {
        const page = await this.client.headers({ from: height }, { signal: this.#stop.signal });
        hashes.set(height, undefined);
        for (const [at, header] of page.headers.entries()) hashes.set(height + at, hash256(bytesOfHex(header)));
      }
      if (hashes.get(height) === hash) continue;
      this.#settled.delete(entry.id);
      this.#take(entry);
      await this.store.undone?.(entry);
    }
  }

  /** Reports why no block comes that would bring the letters further. */
  async #lookForBlocks(height: number): Promise<void> {
    let confirmations = Infinity;
    for (const { isSent, block = height + 1 } of this.#letters.values()) {
      if (isSent) confirmations = Math.min(confirmations, Math.max(0, height - block + 1));
    }
    if (confirmations === Infinity) return;
    const final = this.#needsFinal;
    const reason = await this.#watch.look(confirmations, this.#stop.signal, { height, final });
    if (reason === undefined) return;
    const isVoting = final && confirmations > 0;
    const what = isVoting ? 'to be final' : 'for confirmations, and no new block comes';
    const code = isVoting ? 'not-final' : 'no-blocks';
    this.#report(new MinichainError({ code, detail: `entries wait ${what}: ${reason}` }));
  }

  /** Sends a letter, or fetches its receipt. @throws MinichainError when no node can answer at this moment. */
  async #bring(letter: Letter, height: number): Promise<void> {
    const { signal } = this.#stop;
    const { id } = letter.entry;
    try {
      if (!letter.isSent) {
        await this.client.submit(letter.entry, { timeoutMs: SUBMIT_MS, signal });
        letter.isSent = true;
        return;
      }
      const proof = await this.client.proof(id, { headers: 'block', signal });
      letter.block = proof.block_height;
      // Another node may have answered, which is behind.
      if (letter.block > this.#safeHeight - Math.max(0, height - proof.tip.height)) return;
      const receipt = receiptOf(proof);
      if (verifyProof(receipt).id !== id) throw new MinichainError({ code: 'other-id', detail: `no proof of ${id}` });
      await this.store.done(receipt, this.#needsFinal ? await this.#tlogProofOf(id) : undefined);
      this.#letters.delete(id);
      this.#settled.set(id, { entry: letter.entry, ...receipt.tip });
      const [oldest] = this.#settled.keys();
      if (this.#settled.size > WATCHED_RECEIPTS) this.#settled.delete(oldest!);
      this.options.onReceipt?.(receipt);
    } catch (error) {
      signal.throwIfAborted();
      const { code, isTransient } = error as Partial<MinichainError>;
      if (code === 'entry-pending' || code === 'block-undone') {
        letter.dueHeight = height + 1;
        letter.block = undefined;
        return;
      }
      // The node that had it may be the one that is away. Sent again, it is still one entry.
      letter.isSent = false;
      if (isTransient) throw error;
      if (code === 'transaction-not-found') return;
      letter.dueMs = performance.now() + REFUSED_MS;
      this.#report(error);
    }
  }

  /** Undefined where the node or too many members are of a release that signs none: the receipt must not wait for ever. */
  async #tlogProofOf(id: string): Promise<string | undefined> {
    try {
      const proof = await this.client.tlogProof(id, {
        signal: this.#stop.signal,
        ...(this.#isUnsigned && { timeoutMs: 0 }),
      });
      if (readTlogProof(proof).entry.id !== id)
        throw new MinichainError({ code: 'other-id', detail: `no proof of ${id}` });
      this.#isUnsigned = false;
      return proof;
    } catch (error) {
      const { code, status } = error as Partial<MinichainError>;
      this.#isUnsigned = code === 'block-unsigned';
      if (this.#isUnsigned) this.#report(error);
      else if (status !== 400) throw error;
      return undefined;
    }
  }

  #report(error: unknown): void {
    this.options.onError?.(error);
  }
}
