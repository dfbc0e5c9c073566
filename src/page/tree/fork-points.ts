// A run hides the hashes of its blocks, so the page cannot tell where another node's branch leaves it, or whether it
// does. The page therefore halves each run at a fork, until the branches have merged or both begin with a known block.
import { computed, effect, untracked } from '@preact/signals';
import type { KnownBlock } from '../model/block-store.js';
import { firstHeight } from '../model/branches.js';
import { blocks, nodes } from '../model/network.js';
import { rereader } from '../model/rereader.js';
import { request } from '../model/rest.js';
import type { ForkBlock } from '../model/wire.js';

/** A paused node never responds. */
const TIMEOUT_MS = 4_000;
const RETRY_MS = 5_000;

/** @returns a function that stops this. */
export function watchForkPoints(): () => void {
  const doubts = computed(() => {
    void blocks.version.value;
    return blocks
      .runsAtForks()
      .map(({ hash, run }) => `${hash} ${run}`)
      .join();
  });
  return effect(() => {
    if (doubts.value !== '') untracked(() => void halveNextRun());
  });
}

const halveNextRun = rereader(async () => {
  const runs = blocks.runsAtForks();
  for (const run of runs) if (await halve(run)) return {};
  return { againMs: runs.length > 0 ? RETRY_MS : undefined };
});

/** @returns whether a node has the run in its active chain, and has supplied the block in the middle. */
async function halve(run: KnownBlock): Promise<boolean> {
  const height = Math.floor((firstHeight(run) + run.height) / 2);
  for (const { url, nodeId, link } of nodes.peek()) {
    if (link !== 'live') continue;
    const [middle, last] = await Promise.all([activeBlockAt(url, height), activeBlockAt(url, run.height)]);
    if (middle === undefined || last?.hash !== run.hash) continue;
    blocks.open(run.hash, [middle], nodeId);
    return true;
  }
  return false;
}

async function activeBlockAt(url: string, height: number): Promise<ForkBlock | undefined> {
  const query = { from: height, to: height };
  const forks = await request(url, 'GET /forks', { query }, { timeoutMs: TIMEOUT_MS }).catch(() => undefined);
  return forks?.blocks.find(({ status }) => status === 'active');
}
