// Reads wallets from the nodes. A wallet changes only with a node's tip or its pending payments, so nothing is polled.
import type { WalletView } from '../../client/answers.js';
import { summary } from '../model/headline.js';
import { byName } from '../model/node-states.js';
import { home, homeUrl, isCut, nodes, type NodeState } from '../model/network.js';
import { MinichainError, reasonOf, request, retryNoticeOf } from '../model/rest.js';
import { useAnswer } from '../ui/use-answer.js';

const MAX_SIDES = 4;
const MAX_OUTPUTS_READ = 100;
/** A browser opens only six connections to a node, and the rest of the page needs some of them. */
const PARALLEL_REQUESTS = 3;
/** A paused node accepts requests but never responds, and must not hold up the other sides for long. */
export const TIMEOUT_MS = 5_000;
/** The pause after a round of requests grows with their number, which bounds what a viewer costs a busy node. */
const PAUSE_PER_REQUEST_MS = 100;
const MIN_PAUSE_MS = 500;

/** Nodes with the same tip and the same pending payments, of which only one is asked. */
interface Group {
  readonly url: string;
  readonly nodeIds: readonly string[];
  readonly state: string;
}

/** Nodes that agree about the wallets. */
export interface Side {
  /** The node that was asked. It is the home node if that is on this side. */
  readonly url: string;
  readonly nodeIds: readonly string[];
  readonly wallets: ReadonlyMap<string, WalletView>;
}

interface Reading {
  readonly sides: readonly Side[];
  /** Why a side is missing. */
  readonly error?: string | undefined;
  readonly isTransient?: boolean;
}

/**
 * Returns the wallets with these keys, once for each opinion about them, or undefined until the first response.
 * @param at the ids of the nodes to ask.
 */
export function useSides(keys: readonly string[], at: readonly string[] | undefined): Reading | undefined {
  const groups = groupsOf(nodesToAsk(at));
  return useAnswer(JSON.stringify([keys, groups]), () => readSides(groups, keys), {
    // Until a node is live there is no request, and a pause would only delay the first one.
    pauseMs: groups.length === 0 ? 0 : Math.max(MIN_PAUSE_MS, keys.length * PAUSE_PER_REQUEST_MS),
    againMs: ({ isTransient }) => (isTransient ? 0 : undefined),
  }).value;
}

async function readSides(groups: readonly Group[], keys: readonly string[]): Promise<Reading> {
  const results = await Promise.allSettled(groups.map((group) => readSide(group, keys)));
  const sides = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  const failure: unknown = results.find((result) => result.status === 'rejected')?.reason;
  const isTransient = failure instanceof MinichainError && failure.isTransient;
  const error = isTransient ? retryNoticeOf(failure) : failure === undefined ? undefined : reasonOf(failure);
  return { sides: mergeEqual(sides), error, isTransient };
}

/** Returns the live nodes on the home node's chain. */
export function liveNodes(): NodeState[] {
  const genesis = home.value?.status?.genesis;
  return nodes.value.filter(({ link, status }) => link === 'live' && status?.genesis === genesis);
}

function nodesToAsk(at: readonly string[] | undefined): NodeState[] {
  const live = liveNodes();
  if (at !== undefined) return live.filter(({ nodeId }) => at.includes(nodeId)).sort(byName);
  // Connected nodes differ for a moment after each block and payment, and columns for that would only flicker.
  return isCut.value || summary.value.mood === 'split' ? live.sort(byName) : live.slice(0, 1);
}

function groupsOf(asked: readonly NodeState[]): Group[] {
  const groups = new Map<string, Group>();
  for (const { url, nodeId, tip, mempool } of asked) {
    const payments = mempool.entries.filter(({ kind }) => kind === 'payment').map(({ id }) => id);
    const unlisted = mempool.transactions - mempool.entries.length;
    const state = [tip?.hash, unlisted, ...payments.sort()].join();
    const group = groups.get(state) ?? { url, state, nodeIds: [] };
    groups.set(state, joined(group, { url, nodeIds: [nodeId] }));
  }
  return [...groups.values()].slice(0, MAX_SIDES);
}

async function readSide({ url, nodeIds }: Group, keys: readonly string[]): Promise<Side> {
  const wallets = new Map<string, WalletView>();
  const read = (key: string): Promise<WalletView> =>
    request(
      url,
      'GET /wallets/:key',
      { params: { key }, query: { limit: MAX_OUTPUTS_READ } },
      { timeoutMs: TIMEOUT_MS },
    );
  for (let start = 0; start < keys.length; start += PARALLEL_REQUESTS) {
    const batch = await Promise.all(keys.slice(start, start + PARALLEL_REQUESTS).map(read));
    for (const wallet of batch) wallets.set(wallet.key, wallet);
  }
  return { url, nodeIds, wallets };
}

function mergeEqual(sides: readonly Side[]): Side[] {
  const merged = new Map<string, Side>();
  for (const side of sides) {
    const opinion = [...side.wallets.values()].map(contentsOf).join(' ');
    merged.set(opinion, joined(merged.get(opinion) ?? { ...side, nodeIds: [] }, side));
  }
  return [...merged.values()];
}

function joined<T extends Group | Side>(first: T, { url, nodeIds }: Pick<Side, 'url' | 'nodeIds'>): T {
  return { ...first, url: url === homeUrl() ? url : first.url, nodeIds: [...first.nodeIds, ...nodeIds] };
}

/** Returns the sum of the wallet's outputs, as they will be once all pending payments are in a block. */
export function balanceOf({ spendableCents, pendingCents, immatureCents }: WalletView): number {
  return spendableCents + pendingCents + immatureCents;
}

/** Returns a text that is equal for two views of a wallet if they show the same outputs in the same states. */
export function contentsOf(wallet: WalletView): string {
  return [
    wallet.totalCents,
    balanceOf(wallet),
    ...wallet.outputs.map(({ id, index, status }) => `${id}:${index}:${status}`).sort(),
  ].join();
}
