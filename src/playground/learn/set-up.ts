import { t } from '../../page/model/format.js';
import { isCut, triesPerBlock } from '../../page/model/network.js';
import { labNodes, labs, leave, perform, reset, setMining, stay, steady } from '../lab/page/lab.js';
import { arrange, forgetArrangement } from './arrange.js';
import type { Mining } from './chapter.js';
import { agree, members, mineAt } from './world.js';

const LOOK_MS = 250;
/** Nodes that were on different branches, and have found nothing since, get a block that decides. */
const DECIDE_AFTER_MS = 3_000;
const GIVE_UP_MS = 60_000;

/**
 * Gives a chapter the network that it needs: whole, all nodes running and on one block.
 * @returns what was different before, in sentences. @throws MinichainError; Error that says what is missing.
 */
export async function setUp(mining: Mining, signal: AbortSignal): Promise<readonly string[]> {
  stay();
  const said = oddities();
  if (said.length > 0) await perform(reset());
  // A node that is starting takes no orders yet.
  await until(() => members().length === labNodes.peek().length, signal);
  if (signal.aborted) return said;
  forgetArrangement();
  await mineLike('off');
  if (!(await until(agree, signal, DECIDE_AFTER_MS))) {
    await mineAt(members()[0]!);
    await until(agree, signal);
  }
  if (!signal.aborted) await mineLike(mining);
  return said;
}

/** Makes the network as it was configured, if this page has changed it. */
export async function tidyUp(): Promise<void> {
  if (leave()) await perform(reset()).catch(() => undefined);
}

/** All nodes that run, together. @throws MinichainError */
export async function mineLike(mining: Mining): Promise<void> {
  if (mining !== 'off' && mining.mode === 'always') return arrange(steady(mining.seconds));
  const running = labNodes.peek().filter(({ state }) => state === 'running');
  // Where nodes do not mine by themselves, a block that a chapter asks for comes at once.
  const rate = mining === 'off' ? 0 : Math.max(1, Math.round(triesPerBlock.peek() / mining.seconds / running.length));
  const settings = { mode: mining === 'off' ? mining : mining.mode, hashRate: rate };
  await arrange(running.flatMap((node) => setMining(node, settings)));
}

/** @returns false once `patienceMs` are over. @throws Error after the longest time that this may take. */
async function until(holds: () => boolean, signal: AbortSignal, patienceMs = Infinity): Promise<boolean> {
  const beganMs = performance.now();
  while (!signal.aborted && !holds()) {
    const tookMs = performance.now() - beganMs;
    if (tookMs > patienceMs) return false;
    if (tookMs > GIVE_UP_MS) throw new Error(t('learn.disagree'));
    await new Promise((resolve) => setTimeout(resolve, LOOK_MS));
  }
  return true;
}

function oddities(): string[] {
  const down = labNodes.peek().filter(({ state }) => state !== 'running');
  const isSlow = [...labs.peek().values()].some(({ links }) => links.length > 0);
  return [
    ...(isCut.peek() ? [t('learn.wasCut')] : []),
    ...(isSlow && !isCut.peek() ? [t('learn.wasSlow')] : []),
    ...(down.length > 0 ? [t('learn.wasDown', { nodes: down.map(({ nodeId }) => nodeId) })] : []),
  ];
}
