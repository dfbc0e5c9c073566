import { MembersService } from '../../src/log/node/members/members.service.js';
import type { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { checkInvariants } from '../support/sim-invariants.js';
import { SimNetwork } from '../support/sim-network.js';
import type { SimNodeOptions } from '../support/sim-node.js';

/** A sequence of events for a network of complete nodes. The same seed and node count produce the same run. */
export interface Scenario {
  readonly name: string;
  /** Default number of nodes. */
  readonly nodes: number;
  /** Settings for all nodes; see SimNodeOptions. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Whether the nodes' work can take virtual time; see SimMachine. */
  readonly hasCosts?: boolean;
  /** Names of the attackers, which nodes are allowed to ban. */
  readonly banned?: readonly string[];
  /** Performs the scenario's events. playScenario then checks the end state, which is the same for all scenarios. */
  run(stage: Stage): Promise<void>;
}

/** The environment in which a scenario runs. */
export interface Stage {
  readonly net: SimNetwork;
  readonly dice: SeededRandom;
  /** Node names for the run (n1, n2, ...). The scenario has to start the nodes itself. */
  readonly names: readonly string[];
}

export interface Play {
  readonly seed: number;
  readonly nodes?: number;
  readonly isRecording?: boolean;
  /** Called with each action as it happens, and with the virtual time since the start of the run. */
  readonly onVerb?: (verb: string, atMs: number) => void;
  /** Called at the end with the log of all nodes, even if the run fails. */
  readonly onLog?: (log: readonly string[]) => void;
}

export interface PlayResult {
  readonly virtualMs: number;
  readonly height: number;
  readonly entries: number;
  readonly log: readonly string[];
  readonly counts: ReadonlyMap<string, number>;
}

/** Counts whose names start with this word are maximums. The others are added up over all runs. */
export const LONGEST = 'longest';

const CONVERGENCE_MS = 240_000;

/**
 * Runs a scenario, then heals all partitions and links and restarts dead nodes. All nodes must converge on one tip and
 * one mempool, and every invariant must hold.
 * @throws an Error that includes the seed, on any failure.
 */
export async function playScenario(
  scenario: Scenario,
  { seed, nodes, isRecording, onVerb, onLog }: Play,
): Promise<PlayResult> {
  const { hasCosts = false, settings = {} } = scenario;
  const net = new SimNetwork({ seed, hasCosts, isRecording: isRecording ?? false, settings });
  const startMs = net.clock.monotonicMs();
  if (onVerb !== undefined) net.onAction = (verb, atMs) => onVerb(verb, atMs - startMs);
  const names = Array.from({ length: nodes ?? scenario.nodes }, (_, index) => `n${index + 1}`);
  try {
    await scenario.run({ net, dice: net.random.fork(), names });
    net.heal();
    net.setConditions();
    for (const name of net.dead) await net.restart(name);
    await awaitConvergence(net);
    await checkInvariants(net, { banned: scenario.banned ?? [] });
    const { height } = net.nodes[0]!.chain.tip;
    const virtualMs = net.clock.monotonicMs() - startMs;
    return { virtualMs, height, entries: net.acknowledged.size, log: net.log, counts: net.counts };
  } catch (error) {
    const problems = [(error as Error).message, ...net.takeFaults()];
    throw new Error(`seed ${seed}: ${problems.join('\n')}`, { cause: error });
  } finally {
    onLog?.(net.log);
    await net.close();
  }
}

/**
 * Waits until all nodes agree and their chain is final. A split by an equivocating member is also accepted, if every
 * node raises an alarm.
 */
async function awaitConvergence(net: SimNetwork): Promise<void> {
  try {
    await net.converged(undefined, CONVERGENCE_MS);
    if (net.nodes.some(({ config }) => config.members.list === undefined)) return;
    await net.final(undefined, CONVERGENCE_MS);
    await net.signed(CONVERGENCE_MS);
  } catch (error) {
    if (net.contradictions.length === 0) throw error;
    if (!net.nodes.every(({ app }) => app.get(MembersService).alarms.length > 0)) throw error;
  }
}

/** Starts nodes one after another, each bootstrapping from one or two earlier nodes. */
export async function grow(
  { net, dice }: Pick<Stage, 'net' | 'dice'>,
  names: readonly string[],
  optionsOf: (name: string, index: number) => SimNodeOptions = () => ({}),
): Promise<void> {
  for (const [index, name] of names.entries()) {
    const before = net.nodes.flatMap(({ config }) =>
      config.node.advertisedAddress === undefined ? [] : config.node.nodeId,
    );
    const bootstrap = before.length === 0 ? [] : [...new Set([before[0]!, dice.pick(before)])];
    await net.add(name, { autoMine: true, bootstrap, ...optionsOf(name, index) });
  }
}

/** Distributes names randomly among `groupCount` non-empty groups. */
export function deal(dice: SeededRandom, names: readonly string[], groupCount: number): string[][] {
  const groups: string[][] = Array.from({ length: groupCount }, () => []);
  const offset = dice.below(names.length);
  for (const [index, name] of names.entries()) {
    const at = (index + offset) % names.length;
    (at < groupCount ? groups[at]! : dice.pick(groups)).push(name);
  }
  return groups;
}
