import { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { waitFor } from '../support/wait.js';
import { signedSizeOf } from './checks.js';
import type { Cluster } from './cluster.js';
import { readEndState } from './end-state.js';
import { emptyRecording, type Recording } from './recording.js';
import { TIMEOUT_MS, type Member } from './member.js';
import { Nemesis, type Fault, type MemberChange } from './nemesis.js';
import { Recorder } from './recorder.js';
import { Workload } from './workload.js';

export interface Plan {
  readonly seed: number;
  readonly faults: readonly Fault[];
  /** Each change needs a fault of its own to accompany. */
  readonly changes: readonly MemberChange[];
  /** How often each fault and each change occurs. */
  readonly rounds: number;
}

/** Runs the plan's faults against a running cluster under load, waits for it to converge, and returns the recording. */
export async function recordRun(cluster: Cluster, { seed, faults, changes, rounds }: Plan): Promise<Recording> {
  const recording = emptyRecording();
  const random = new SeededRandom(seed);
  const workload = new Workload(cluster, recording, random.fork());
  const recorder = new Recorder(cluster, recording, random.fork());
  const nemesis = new Nemesis(cluster, workload, random.fork(), recording);
  // A run that gets stuck is still checked, because a violation in its recording may be the cause.
  const recordError = (error: Error): void => {
    recording.errors.push(error.cause instanceof Error ? `${error.message}: ${error.cause.message}` : error.message);
  };

  recorder.start();
  workload.start();
  await nemesis.run(faults, changes, rounds).catch(recordError);
  await workload.stop();
  await waitFor('every block is final and signed', () => hasConverged(cluster), TIMEOUT_MS).catch(recordError);
  await recorder.stop();

  for (const member of cluster.members) {
    await readEndState(member).then((state) => recording.endStates.push(state), recordError);
  }
  recording.memberList = recording.endStates[0]?.memberList ?? '';
  await recordProofs(cluster.members, recording, random).catch(recordError);
  return recording;
}

async function hasConverged({ members }: Cluster): Promise<boolean> {
  const tips = new Set<string | undefined>();
  // Checks the mempools first. Once all are empty, no entry is left that could extend a chain that was already read.
  for (const member of members) {
    const mempool = await member.getJson<{ entries: unknown[] }>('/mempool?limit=1');
    if (mempool?.entries.length !== 0) return false;
  }
  for (const member of members) {
    const { blocks, finalHeight, leaves, checkpoint } = await readEndState(member);
    if (finalHeight !== blocks.length - 1 || signedSizeOf(checkpoint) !== leaves.length) return false;
    tips.add(blocks.at(-1)?.hash);
  }
  return tips.size === 1;
}

/** Requests a proof of every acknowledged post from a random member. A list is represented by its last entry. */
async function recordProofs(members: readonly Member[], recording: Recording, random: SeededRandom): Promise<void> {
  const lastTexts = new Set(recording.attempts.map(({ texts }) => texts.at(-1)));
  for (const { id, data } of recording.acknowledged) {
    if (!lastTexts.has(data)) continue;
    const member = random.pick(members);
    const text = await member.getText(`/transactions/${id}/proof?format=tlog`);
    if (text === undefined) throw new Error(`${member.name} serves no proof of "${data}"`);
    recording.proofs.push({ node: member.name, id, text });
  }
}
