import { DockerCluster } from '../support/docker-cluster.js';
import type { DockerNode } from '../support/docker-node.js';
import { checkClusterInvariants } from '../support/docker-invariants.js';
import { PERTURBATIONS, PostStream } from '../support/docker-perturbations.js';
import { SeededRandom } from '../../src/playground/simulation/seeded-random.js';

const NODES = 4;
/** Minimum length of a perturbation, counted in acknowledged entries. */
const MIN_ENTRIES = 5;
const ENTRIES_RANGE = 60;

export interface ChaosOptions {
  readonly image: string;
  /** Prefix for the names of all Docker resources that the run creates. */
  readonly run: string;
  /** Determines the perturbations, their victims and their lengths. Timing still depends on the machine. */
  readonly seed: number;
  /** No new perturbation starts after this time. At least one always runs. */
  readonly durationMs: number;
  readonly log?: (line: string) => void;
}

export interface ChaosReport {
  readonly seed: number;
  /** How many times the cluster survived each perturbation, by name. */
  readonly perturbations: Readonly<Record<string, number>>;
  readonly acknowledged: number;
  readonly height: number;
}

/**
 * Applies random perturbations to a cluster under load, and checks the invariants after each one.
 * @throws Error that names the seed if an invariant is violated or a step times out.
 */
export async function runChaos({ image, run, seed, durationMs, log = () => {} }: ChaosOptions): Promise<ChaosReport> {
  const random = new SeededRandom(seed);
  const beginMs = performance.now();
  const perturbations: Record<string, number> = {};
  const logTimed = (line: string): void =>
    log(`${((performance.now() - beginMs) / 1000).toFixed(1).padStart(6)} s  ${line}`);
  const cluster = await DockerCluster.create(run, { image });
  let height = 0;
  try {
    await cluster.startAll(NODES);
    logTimed(`${NODES} nodes are connected`);
    do {
      const { name, play } = random.pick(PERTURBATIONS);
      const victims = chooseVictims(cluster.nodes, random);
      const entries = MIN_ENTRIES + random.below(ENTRIES_RANGE);
      logTimed(`${victims.map((node) => node.nodeId).join(' and ')}: ${name}, for ${entries} entries`);
      const stream = new PostStream(cluster);
      try {
        await play(cluster, victims, stream, entries);
        await Promise.all(victims.map((node) => node.ready()));
      } finally {
        await stream.stop();
      }
      height = await checkClusterInvariants(cluster);
      perturbations[name] = (perturbations[name] ?? 0) + 1;
      logTimed(`all invariants hold: height ${height}, ${cluster.acknowledged.size} entries`);
    } while (performance.now() - beginMs < durationMs);
    return { seed, perturbations, acknowledged: cluster.acknowledged.size, height };
  } catch (error) {
    throw new Error(`chaos with seed ${seed} failed: ${(error as Error).message}\n${await logTails(cluster)}`, {
      cause: error,
    });
  } finally {
    await cluster.end();
  }
}

/** Picks one node in two thirds of the cases, and otherwise two. */
function chooseVictims(nodes: readonly DockerNode[], random: SeededRandom): DockerNode[] {
  const first = random.pick(nodes);
  if (random.below(3) > 0) return [first];
  return [first, random.pick(nodes.filter((node) => node !== first))];
}

async function logTails(cluster: DockerCluster): Promise<string> {
  const parts = cluster.nodes.map(async (node) => {
    const tail = await node.tail(10).catch((error: unknown) => String(error));
    return `--- ${node.nodeId}\n${tail}`;
  });
  return (await Promise.all(parts)).join('\n');
}
