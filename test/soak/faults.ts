import { setTimeout as sleep } from 'node:timers/promises';
import { fencesOf } from '../support/manual.js';
import { NODES, type Members, type NodeName } from './members.js';

/** The member whose key the manual replaces. */
export const REKEYED = 'node3';

export async function kill(members: Members, victims: readonly NodeName[], holdMs: number): Promise<void> {
  await members.run(`docker compose kill ${victims.join(' ')}`);
  await holdWithout(members, victims, holdMs);
  await members.run(`docker compose start ${victims.join(' ')}`);
}

/** Moves the victims to a peer network of their own. Their senders still reach them. */
export async function partition(members: Members, victims: readonly NodeName[], holdMs: number): Promise<void> {
  const { project } = members;
  const move = async (from: string, to: string): Promise<void> => {
    for (const node of victims) {
      await members.run(`docker network disconnect ${project}_${from} ${members.container(node)}
        docker network connect --alias ${node.replace('node', 'peer')} ${project}_${to} ${members.container(node)}`);
    }
  };
  await members.run(`docker network create --label com.docker.compose.project=${project} ${project}_split`);
  await move('peers', 'split');
  // 0.3.0 does not report its health.
  await members.until('has lost the quorum', victims, ({ health }) => health === undefined || health.margin < 0);
  await holdWithout(members, victims, holdMs);
  await move('split', 'peers');
  await members.run(`docker network rm ${project}_split`);
}

/** Runs the commands of "Replace a key" in the manual, for four nodes. */
export async function replaceKey(members: Members): Promise<void> {
  for (const part of [`${REKEYED} -r /data/member`, 'minichain member add "$line"']) {
    const commands = fencesOf('docs/log/docker.md').find(({ text }) => text.includes(part));
    if (commands === undefined) throw new Error(`docs/log/docker.md has no commands with ${part}`);
    await members.run(commands.text.replace('node1 node2 node3', NODES.join(' ')));
  }
  await members.until('has list version 2', NODES, ({ memberList }) => memberList?.version === 2);
}

/** Three members are a quorum, so the log must continue without one. */
async function holdWithout(members: Members, victims: readonly NodeName[], holdMs: number): Promise<void> {
  const working = victims.length === 1 ? NODES.filter((node) => !victims.includes(node)) : [];
  await Promise.all([sleep(holdMs), members.makeProgress(working)]);
}
