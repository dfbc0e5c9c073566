// The page draws the newest 10,000 heights. With many forks, those hold far more blocks than a viewer looks at, so the
// first response is limited, and the rest is fetched when something needs it.
import { batch, computed, signal } from '@preact/signals';
import { chainChanges } from './changes.js';
import { blocks, isOnChain, nodes, type NodeState } from './network.js';
import { rereader } from './rereader.js';
import { requestTree } from './tree-query.js';
import type { Tree } from './wire.js';

/** Each request repeats the newer blocks, so that it fits to them like a snapshot. Growing this fast keeps that cheap. */
const GROWTH = 4;
const RETRY_MS = 5_000;

/** Describes a response that left out the heights below `from`. */
interface Cut {
  readonly from: number;
  readonly limit: number;
}

/** By node id. */
const cuts = signal<ReadonlyMap<string, Cut>>(new Map());

const cutNodes = computed(() =>
  nodes.value.flatMap((node) => {
    const cut = cuts.value.get(node.nodeId);
    const isDrawn = node.link === 'live' && node.status !== undefined && isOnChain(node.status);
    return cut !== undefined && isDrawn ? [{ node, cut }] : [];
  }),
);

/** Below this height, a node has blocks that are yet to be fetched. It is 0 if there are none. */
export const loadedFrom = computed(() => Math.max(0, ...cutNodes.value.map(({ cut }) => cut.from)));

/** Adds a node's response to `requestTree`. */
export function addTree(forks: Tree, nodeId: string): void {
  const next = new Map(cuts.peek());
  if (forks.cutByLimit !== undefined) next.set(nodeId, { from: forks.from, limit: forks.cutByLimit });
  else next.delete(nodeId);
  batch(() => {
    blocks.addForks(forks, nodeId);
    cuts.value = next;
  });
}

let wantedHeight = Infinity;

/** Fetches what the nodes have left out at this height and above. After a failure it resolves, and tries again later. */
export async function loadDownTo(height: number): Promise<void> {
  if (height >= loadedFrom.peek()) return;
  wantedHeight = Math.min(wantedHeight, height);
  await loadWanted();
}

const loadWanted = rereader(async () => {
  while (wantedHeight < loadedFrom.peek()) {
    const chain = chainChanges.peek();
    const lacking = cutNodes.peek().filter(({ cut }) => cut.from > wantedHeight);
    const answers = await Promise.all(lacking.map(({ node, cut }) => fetchTree(node, cut.limit * GROWTH)));
    if (chain !== chainChanges.peek()) continue;
    batch(() => {
      for (const answer of answers) if (answer !== undefined) addTree(answer.forks, answer.nodeId);
    });
    if (answers.includes(undefined)) return { againMs: RETRY_MS };
  }
  wantedHeight = Infinity;
  return {};
});

/** Resolves to undefined if the node does not respond. */
async function fetchTree(
  { url, nodeId, tip }: NodeState,
  limit: number,
): Promise<{ forks: Tree; nodeId: string } | undefined> {
  const answer = await requestTree(url, tip?.height, limit).catch(() => undefined);
  return answer && { forks: answer.body, nodeId };
}
