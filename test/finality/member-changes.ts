// Changes of the member list under load. No node restarts, and unlike other faults they are not undone.
import type { Member } from './member.js';
import { missingWorkOf } from './missing-work.js';
import type { Fault, Nemesis } from './nemesis.js';

const POSTS_BETWEEN_COPIES = 3;

const add: Fault = {
  kind: 'add-member',
  async run(nemesis) {
    const { cluster } = nemesis;
    const joining = await cluster.createMember(`firm${cluster.version + 1}`);
    await change(nemesis, { joining });
    return `${joining.name} joined in version ${cluster.version}`;
  },
};

const remove: Fault = {
  kind: 'remove-member',
  async run(nemesis) {
    const leaving = nemesis.random.pick(nemesis.cluster.members);
    await change(nemesis, { leaving });
    return `${leaving.name} left in version ${nemesis.cluster.version}`;
  },
};

/** A node reads its key only when it starts, so the new key gets a new machine. */
const rekey: Fault = {
  kind: 'replace-key',
  async run(nemesis) {
    const { cluster } = nemesis;
    const leaving = nemesis.random.pick(cluster.members);
    const joining = await cluster.createMember(`${leaving.company}.${cluster.version + 1}`);
    await change(nemesis, { joining, leaving });
    return `${joining.name} replaced ${leaving.name} in version ${cluster.version}`;
  },
};

/** Copies the new list to the machines in random order. The new machine starts when it gets the list. */
async function change(nemesis: Nemesis, { joining, leaving }: { joining?: Member; leaving?: Member }): Promise<void> {
  const { cluster } = nemesis;
  if (leaving !== undefined) cluster.retireKey(leaving);
  for (const member of nemesis.shuffled(cluster.members.concat(joining ?? []))) {
    cluster.giveList(member);
    if (member === joining) {
      await cluster.start(joining);
      cluster.members.push(joining);
    }
    await nemesis.hold(POSTS_BETWEEN_COPIES);
  }
  await cluster.awaitNextVersion();
  for (const { name } of cluster.members) {
    await nemesis.until(`the recording has work of ${name}`, () => missingWorkOf(name, nemesis.recording).length === 0);
  }
  if (leaving !== undefined) await shutDown(nemesis, leaving);
}

/** Shuts a machine down permanently, once the entries that it acknowledged no longer depend on it. */
async function shutDown(nemesis: Nemesis, leaving: Member): Promise<void> {
  const { cluster, recording, workload } = nemesis;
  cluster.members.splice(cluster.members.indexOf(leaving), 1);
  await nemesis.until(`no post to ${leaving.name} is open`, () => !workload.hasOpenPostTo(leaving));
  const observer = nemesis.random.pick(cluster.members);
  for (const { id, data } of recording.acknowledged.filter(({ node }) => node === leaving.name)) {
    await nemesis.until(`"${data}" of ${leaving.name} is final`, async () => {
      return (await observer.getJson<{ final: boolean | null }>(`/transactions/${id}`))?.final === true;
    });
  }
  await leaving.kill();
}

export const MEMBER_CHANGES: readonly Fault[] = [add, remove, rekey];
