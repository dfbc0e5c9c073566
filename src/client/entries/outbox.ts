import type { JsonProof } from '../../consensus/proofs/work/json-proof.js';
import { checkArgument, checkOptions } from '../arguments.js';
import type { MinichainClient } from '../minichain-client.js';
import { MinichainError } from '../minichain-error.js';
import { hash256 } from '../../consensus/hash.js';
import { SETTLED } from '../../consensus/params.js';
import { readTlogProof } from '../../log/consensus/proofs/log/tlog-proof.js';
import { verifyJsonProof } from '../../consensus/proofs/work/verify-proof.js';
import { bytesOfHex } from '../bytes.js';
import { NoBlocksWatch } from './no-blocks.js';
import { outboxFolder, type KeptEntry, type OutboxStore } from './outbox-store.js';
import { prepareEntry } from './prepare-entry.js';
import { receiptOf } from './receipt.js';
import { pause, retryDelay } from '../http/retry.js';
import { keptEntries } from './wait-for.js';

const CONCURRENCY = 8;
const SUBMIT_MS = 10_000;
const POLL_MS = 500;
/** Poll interval while every entry has a receipt. */
const IDLE_POLL_MS = 5_000;
/** Number of recent receipts that are checked after a reorganisation, which may have undone them. */
const WATCHED_RECEIPTS = 10_000;
/** Delay before an entry that the node refused is sent again. */
const REFUSED_MS = 30_000;

export interface OutboxOptions {
  /**
   * Confirmations that an entry needs to get its receipt; its own block counts as one. By default the entry must be
   * final, or settled (6 confirmations) if the network has no members.
   */
  readonly confirmations?: number | undefined;
  /** Called with each receipt after it is stored. An entry gets a new receipt if a reorganisation undoes the first. */
  readonly onReceipt?: ((receipt: JsonProof) => void) | undefined;
  /**
   * Called with each failure. Also called with a `no-blocks` error if entries stop gaining confirmations, to explain
   * why. In either case the entries stay in the outbox and are retried.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
}

interface PendingEntry {
  readonly entry: KeptEntry;
  isSent: boolean;
  /** Height of the entry's block, or undefined if the entry is not known to be in a block. */
  block: number | undefined;
  /** While the entry is in no block, the chain height at which to check it again. */
  dueHeight: number;
  /** After a refusal, the earliest time at which to send the entry again. */
  dueMs: number;
}

/**
 * Opens an outbox, which keeps entries until they are safely in the chain, even if this program or the nodes crash.
 * @param store a folder, which is created if necessary, or your own OutboxStore.
 * @throws MinichainError `outbox-folder` if the folder cannot be read or written.
 */
export async function openOutbox(
  client: MinichainClient,
  store: string | OutboxStore,
  options: OutboxOptions = {},
): Promise<Outbox> {
  checkArgument('client', client, 'a MinichainClient');
  checkArgument('store', store, 'a string', 'an OutboxStore');
  checkOptions(options);
  const opened = typeof store === 'string' ? await outboxFolder(store) : store;
  return new Outbox(client, opened, options, await opened.waiting());
}

export class Outbox {
  readonly #pending = new Map<string, PendingEntry>();
  /** Newly added entries, for which no submission has been attempted. */
  readonly #added = new Set<PendingEntry>();
  /** The entries that most recently got receipts, each with the height and hash of its block. */
  readonly #receipted = new Map<string, JsonProof['tip'] & { readonly entry: KeptEntry }>();
  readonly #stop = new AbortController();
  #wake = Promise.withResolvers<void>();
  readonly #end: Promise<void>;
  /**
   * The node and tip that the last call of #round() saw. If the client switches to another node, or this tip leaves the
   * node's chain, all pending entries and recent receipts must be checked again.
   */
  #seen = { url: '', height: 0, tip: '' };
  /** Entries in blocks up to this height can get their receipts. */
  #safeHeight = 0;
  /** Whether an entry must be final to get its receipt. */
  #needsFinal = false;
  /**
   * Whether the members failed to sign the last entry in time. If so, the next entry does not wait for their
   * signatures.
   */
  #isUnsigned = false;
  readonly #watch: NoBlocksWatch;
  /** The entry that the node was last asked to wait for. */
  #awaited: PendingEntry | undefined;

  /** @internal */
  constructor(
    private readonly client: MinichainClient,
    private readonly store: OutboxStore,
    private readonly options: OutboxOptions,
    waiting: readonly KeptEntry[],
  ) {
    this.#watch = new NoBlocksWatch(client);
    for (const entry of waiting) this.#track(entry);
    keptEntries.add(this.#pending);
    this.#end = this.#work();
  }

  /** Number of entries without a receipt. */
  get waiting(): number {
    return this.#pending.size;
  }

  /**
   * Stores an entry, and sends it as soon as a node accepts it. Resolves with the entry's id once the entry would
   * survive a crash. Adding the same prepared entry again has no effect.
   * @param entry a text, or the result of prepareEntry or signEntry.
   * @throws MinichainError `outbox-folder` if the entry could not be stored, an error of your own `keep`, or an error
   * of prepareEntry.
   */
  async add(entry: string | KeptEntry): Promise<string> {
    checkArgument('entry', entry, 'a string', 'a result of prepareEntry');
    const { id, body } = typeof entry === 'string' ? prepareEntry(entry) : entry;
    await this.store.keep({ id, body });
    if (!this.#pending.has(id)) this.#added.add(this.#track({ id, body }));
    this.#wake.resolve();
    return id;
  }

  /** Stops sending. Waiting entries stay in the store and are sent when the outbox is next opened. */
  async close(): Promise<void> {
    this.#stop.abort();
    this.#wake.resolve();
    keptEntries.delete(this.#pending);
    await this.#end;
  }

  #track(entry: KeptEntry): PendingEntry {
    const pending = { entry, isSent: false, block: undefined, dueHeight: 0, dueMs: 0 };
    this.#pending.set(entry.id, pending);
    return pending;
  }

  async #work(): Promise<void> {
    const { signal } = this.#stop;
    for (let failures = 0; !signal.aborted;) {
      this.#wake = Promise.withResolvers();
      let delayMs = POLL_MS;
      try {
        if (this.#pending.size + this.#receipted.size > 0) await this.#round();
        failures = 0;
      } catch (error) {
        if (signal.aborted) return;
        if (this.#pending.size > 0) this.#report(error);
        delayMs = retryDelay(error as Partial<MinichainError>, failures++);
      }
      // An idle outbox does not keep the process alive.
      const isIdle = this.#pending.size === 0;
      const delay = pause(isIdle ? Math.max(IDLE_POLL_MS, delayMs) : delayMs, signal, !isIdle).catch(() => undefined);
      await (failures > 0 && !isIdle ? delay : Promise.race([this.#wake.promise, delay]));
    }
  }

  /**
   * Advances every pending entry as far as currently possible.
   * @throws an error that blocks all entries, such as an unreachable node.
   */
  async #round(): Promise<void> {
    const { signal } = this.#stop;
    const { length, tip, headers } = await this.client.headers({ from: this.#seen.height, limit: 1 }, { signal });
    const height = length - 1;
    const { url } = this.client;
    // A different node, or a node that switched chains, may not know the entries.
    const isOther = url !== this.#seen.url || hash256(bytesOfHex(headers[0] ?? '')) !== this.#seen.tip;
    if (isOther) await this.#checkReceipts();
    this.#seen = { url, height, tip };
    const { confirmations } = this.options;
    const asksFinal = confirmations === undefined && this.#pending.size > 0;
    const final = asksFinal ? (await this.client.status({ signal })).final : null;
    if (asksFinal) this.#needsFinal = Boolean(final);
    // The final block may be higher than the tip that this round fetched, so cap the height at that tip. The next round
    // detects a reorganisation only by checking that tip, and would not notice if a higher block were undone.
    this.#safeHeight = final ? Math.min(final.height, height) : height - (confirmations ?? SETTLED) + 1;
    const now = performance.now();
    const isDue = (pending: PendingEntry): boolean => {
      if (isOther) Object.assign(pending, { dueHeight: 0, block: undefined });
      const { block, dueHeight, dueMs, isSent } = pending;
      const mayHaveAdvanced = block === undefined ? dueHeight <= height : block <= this.#safeHeight;
      return dueMs <= now && (!isSent || mayHaveAdvanced) && !this.#added.has(pending);
    };
    const dueEntries = [...this.#pending.values()].filter(isDue);
    const due = dueEntries.sort((one, other) => Number(one.isSent) - Number(other.isSent)).values();
    // An entry that is added during the round goes ahead of the older ones.
    const next = (): PendingEntry | undefined => {
      const [added] = this.#added;
      if (added === undefined) return due.next().value;
      this.#added.delete(added);
      return added;
    };
    const worker = async (): Promise<void> => {
      for (let pending = next(); pending !== undefined; pending = next()) await this.#advance(pending, height);
    };
    const ends = await Promise.allSettled(Array.from({ length: CONCURRENCY }, worker));
    const failed = ends.find((end) => end.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
    await this.#reportStall(height);
    this.#awaitOldest();
  }

  /**
   * Sends a request that the node holds open until the oldest sent entry can get its receipt. The response starts the
   * next round immediately. Failures are ignored here, because the regular rounds report them.
   */
  #awaitOldest(): void {
    if (this.#awaited?.isSent === true && this.#pending.has(this.#awaited.entry.id)) return;
    this.#awaited = this.#pending.values().find(({ isSent }) => isSent);
    if (this.#awaited === undefined) return;
    const { confirmations = SETTLED } = this.options;
    const goal = { confirmations, final: this.#needsFinal, signal: this.#stop.signal };
    this.client.waitFor(this.#awaited.entry.id, goal).then(
      () => this.#wake.resolve(),
      () => undefined,
    );
  }

  async #checkReceipts(): Promise<void> {
    const hashes = new Map<number, string | undefined>();
    for (const { entry, height, hash } of this.#receipted.values()) {
      if (!hashes.has(height)) {
        const page = await this.client.headers({ from: height }, { signal: this.#stop.signal });
        hashes.set(height, undefined);
        for (const [at, header] of page.headers.entries()) hashes.set(height + at, hash256(bytesOfHex(header)));
      }
      if (hashes.get(height) === hash) continue;
      this.#receipted.delete(entry.id);
      this.#track(entry);
      await this.store.undone?.(entry);
    }
  }

  /** Reports why the pending entries are not gaining confirmations or becoming final. */
  async #reportStall(height: number): Promise<void> {
    let confirmations = Infinity;
    for (const { isSent, block = height + 1 } of this.#pending.values()) {
      if (isSent) confirmations = Math.min(confirmations, Math.max(0, height - block + 1));
    }
    if (confirmations === Infinity) return;
    const final = this.#needsFinal;
    const stall = await this.#watch.poll(confirmations, this.#stop.signal, { height, final });
    if (stall === undefined) return;
    const isVoting = final && stall.needs === 'members';
    const what = isVoting ? 'to be final' : 'for confirmations, but no blocks are being mined';
    const code = isVoting ? 'not-final' : 'no-blocks';
    this.#report(new MinichainError({ code, detail: `entries are waiting ${what}: ${stall.reason}` }));
  }

  /**
   * Submits an entry, or fetches its receipt if it was already submitted.
   * @throws MinichainError if no node is currently available.
   */
  async #advance(pending: PendingEntry, height: number): Promise<void> {
    const { signal } = this.#stop;
    const { id } = pending.entry;
    try {
      if (!pending.isSent) {
        await this.client.submit(pending.entry, { timeoutMs: SUBMIT_MS, signal });
        pending.isSent = true;
        return;
      }
      const proof = await this.client.proof(id, { headers: 'block', signal });
      pending.block = proof.block_height;
      // After a failover, the proof may come from a node whose tip is lower than `height`. Lower the safe height by the
      // difference.
      if (pending.block > this.#safeHeight - Math.max(0, height - proof.tip.height)) return;
      const receipt = receiptOf(proof);
      if (verifyJsonProof(JSON.stringify(receipt)).id !== id)
        throw new MinichainError({ code: 'other-id', detail: `no proof of ${id}` });
      await this.store.done(receipt, this.#needsFinal ? await this.#tlogProofOf(id) : undefined);
      this.#pending.delete(id);
      this.#receipted.set(id, { entry: pending.entry, ...receipt.tip });
      const [oldest] = this.#receipted.keys();
      if (this.#receipted.size > WATCHED_RECEIPTS) this.#receipted.delete(oldest!);
      this.options.onReceipt?.(receipt);
    } catch (error) {
      signal.throwIfAborted();
      const { code, isTransient } = error as Partial<MinichainError>;
      if (code === 'entry-pending' || code === 'block-undone') {
        pending.dueHeight = height + 1;
        pending.block = undefined;
        return;
      }
      // The node that had the entry may be the one that failed, so send the entry again. That cannot create a
      // duplicate.
      pending.isSent = false;
      if (isTransient) throw error;
      if (code === 'transaction-not-found') return;
      pending.dueMs = performance.now() + REFUSED_MS;
      this.#report(error);
    }
  }

  /**
   * Returns the member-signed proof. Returns undefined if too few members have signed the block, because
   * otherwise the entry would wait for its receipt forever.
   */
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
      this.#isUnsigned = error instanceof MinichainError && error.code === 'block-unsigned';
      if (!this.#isUnsigned) throw error;
      this.#report(error);
      return undefined;
    }
  }

  #report(error: unknown): void {
    this.options.onError?.(error);
  }
}
