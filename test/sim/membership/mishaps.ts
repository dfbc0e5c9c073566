import { randomConditions } from '../random.js';
import { deal } from '../scenario.js';
import type { Companies } from './companies.js';

type Mishap = (companies: Companies, step: number) => unknown;

const cut = ({ net, dice, names }: Companies): void => net.partition(...deal(dice, names, 2));
const anyAlive = ({ dice, alive }: Companies): string => dice.pick(alive);

/**
 * The possible events of a step, with their weights. Unlike the events of the `random` scenario, they keep the chain
 * short.
 */
const MISHAPS: readonly (readonly [weight: number, mishap: Mishap])[] = [
  [25, (companies, step) => companies.post(anyAlive(companies), `entry ${step}`)],
  [15, (companies) => companies.net.mine(anyAlive(companies), 1 + companies.dice.below(4))],
  [8, cut],
  [2, ({ net, dice, names }) => net.partitionSilently(...deal(dice, names, 2))],
  [18, ({ net }) => net.heal()],
  [6, ({ net, dice }) => net.setConditions(randomConditions(dice))],
  [5, ({ net }) => net.setConditions()],
  [7, (companies) => companies.alive.length > 2 && companies.net.kill(anyAlive(companies))],
  [14, ({ net, dice }) => net.dead.length > 0 && net.restart(dice.pick(net.dead))],
];

export async function mishap(companies: Companies, step: number): Promise<void> {
  let roll = companies.dice.below(MISHAPS.reduce((sum, [weight]) => sum + weight, 0));
  const [, action] = MISHAPS.find(([weight]) => (roll -= weight) < 0)!;
  await action(companies, step);
}

/**
 * Advances time, and may inject a fault at the worst moment: when a node has a handover block that is not final yet, or
 * when the first node has entered a new version. The fault is a partition, further mining, or both.
 */
export async function passWithAmbush(companies: Companies, durationMs: number): Promise<void> {
  const { net, dice } = companies;
  const handovers = (): number =>
    companies.alive.filter((name) => companies.membershipOf(name).scan.handover !== undefined).length;
  const measure = dice.next() < 0.5 ? handovers : (): number => companies.newest.length;
  const before = measure();
  const endMs = net.clock.monotonicMs() + durationMs;
  const timer = net.clock.after(durationMs, () => {});
  await net.clock.until('a handover', () => measure() > before || net.clock.monotonicMs() >= endMs);
  timer.cancel();
  if (measure() <= before) return;
  if (dice.next() < 0.4) cut(companies);
  if (dice.next() < 0.6) await net.mine(anyAlive(companies), 1 + dice.below(4));
  await net.pass(Math.max(0, endMs - net.clock.monotonicMs()));
}

/** Heals all partitions, restores the links, and restarts the dead nodes. */
export async function heal({ net }: Companies): Promise<void> {
  net.heal();
  net.setConditions();
  for (const name of net.dead) await net.restart(name);
}
