import { processCommand } from '../../common/chain-words/without-cluster.js';
import { t } from '../../page/model/format.js';
import { isCut, triesPerBlock } from '../../page/model/network.js';
import { heal, reset, setMining, steady } from '../lab/page/calls.js';
import { addressProblem, hasBans, lab, labNodes, labs } from '../lab/page/lab.js';
import { perform } from '../lab/page/send-calls.js';
import { arrange, expectDown } from './arrange.js';
import type { Mining } from './chapter.js';
import { changedSettings } from './losses.js';
import { takeLab } from './ownership.js';
import { bestOf, branchOf, isTie, liveNodes, mineAt, shownTips } from './world.js';
import { until } from './until.js';

const GIVE_UP_MS = 60_000;

/**
 * Prepares the network for a chapter: no link faults, limits or shape, and all nodes running with the same tip.
 * @returns sentences that describe what had to be changed.
 * @throws MinichainError, or an Error that says what is missing.
 */
export async function setUp(mining: Mining, signal: AbortSignal): Promise<readonly string[]> {
  if (addressProblem.peek() !== '') throw new Error(addressProblem.peek());
  checkStartable();
  const notes = describeFaults();
  // Heal even if no fault is known, because the page may not have read every node's lab yet.
  await perform(notes.length > 0 ? reset() : heal());
  // Limits, shapes and the reader's mining settings outlast healing.
  if (hasLimits() || lab.peek()?.shape !== undefined || changedSettings().length > 0) await perform(reset());
  // Wait for all nodes, because a node that is still starting accepts no requests.
  await until(() => liveNodes().length === labNodes.peek().length, signal, GIVE_UP_MS);
  if (signal.aborted) return notes;
  expectDown([]);
  await takeLab({ isStrict: true });
  await stopMining(signal);
  if (!signal.aborted) await mineLike(mining);
  return notes;
}

/**
 * Stops the miners, and waits until all nodes have the same chain.
 * @throws MinichainError, or an Error if they do not come to agree.
 */
export async function stopMining(ended: AbortSignal): Promise<void> {
  await mineLike('off');
  await until(settle, ended, GIVE_UP_MS);
}

/**
 * Mines a block if the best branches have the same work. With mining off, nothing else would end such a tie.
 * @returns whether all nodes have the same tip, and the page shows it.
 */
async function settle(): Promise<boolean> {
  const nodes = liveNodes();
  if (nodes.length === 0) return false;
  const branches = await Promise.all(nodes.map(branchOf));
  const best = bestOf(branches);
  const shown = shownTips();
  // A peer outside the lab cannot be asked, so only its tip and height are known.
  const hasRival = shown.some((tip) => tip?.height === best.height && tip.hash !== best.tip);
  if (isTie(branches) || hasRival) await mineAt(nodes[branches.indexOf(best)]!);
  return shown.every((tip) => tip?.hash === best.tip);
}

/** @throws Error if a node is down, and no cluster can start it. */
function checkStartable(): void {
  const { cluster, startedBy } = lab.peek()!;
  const known = labNodes.peek().flatMap(({ nodeId, state }) => (state === 'running' ? [] : nodeId));
  const down = [...known, ...neverSeen()];
  if (cluster !== null || down.length === 0) return;
  const commands = down.flatMap((nodeId) => processCommand(startedBy, 'start', nodeId) ?? []);
  const advice = commands.length === 0 ? [] : [t('lab.instead'), commands.join(' & ')];
  throw new Error([t('learn.down', { nodes: down }), ...advice].join(' '));
}

/**
 * Returns the nodes that have never responded, so that the lab does not know their ids. Compose and the start scripts
 * number their nodes in the order of `lab.nodes`.
 */
function neverSeen(): string[] {
  const { nodes, startedBy } = lab.peek()!;
  const ids = labNodes.peek().map(({ nodeId }) => nodeId);
  const expected = nodes.map((_, i) => `node-${i + 1}`);
  if (startedBy === undefined || !ids.every((id) => expected.includes(id))) return [];
  return expected.filter((id) => !ids.includes(id));
}

/**
 * Sets how all running nodes mine. The block interval applies to all nodes together.
 * @throws MinichainError
 */
export async function mineLike(mining: Mining): Promise<void> {
  if (mining !== 'off' && mining.mode === 'always') return arrange(steady(mining.seconds));
  const running = labNodes.peek().filter(({ state }) => state === 'running');
  // With mining off, leave the hash rate unlimited, so that a block that a chapter requests is found immediately.
  const rate = mining === 'off' ? 0 : Math.max(1, Math.round(triesPerBlock.peek() / mining.seconds / running.length));
  // The lease of an earlier page may still limit the payments in a block.
  const settings = { mode: mining === 'off' ? mining : mining.mode, hashRate: rate, maxPayments: 0 };
  await arrange(setMining({ ...settings, nodes: 'all' }));
}

export function hasLimits(): boolean {
  return [...labs.peek().values()].some(({ limit }) => limit !== undefined);
}

function describeFaults(): string[] {
  const down = labNodes.peek().filter(({ state }) => state !== 'running');
  const isSlow = [...labs.peek().values()].some(({ links }) => links.length > 0);
  return [
    ...(isCut.peek() || hasBans.peek() ? [t('learn.wasCut')] : []),
    ...(isSlow && !isCut.peek() ? [t('learn.wasSlow')] : []),
    ...(hasLimits() ? [t('learn.wasLimited')] : []),
    ...(down.length > 0 ? [t('learn.wasDown', { nodes: down.map(({ nodeId }) => nodeId) })] : []),
  ];
}
