// Changes of the member list, which the nemesis makes under load and during other faults.
import { quorumOf } from '../../src/log/consensus/membership/finality.js';
import type { Members } from '../../src/log/node/members/members-schemas.js';
import { readChain } from './end-state.js';
import type { Member } from './member.js';
import { missingWorkOf } from './missing-work.js';
import type { MemberChange, Nemesis, PreparedChange } from './nemesis.js';
import type { Acknowledgement } from './recording.js';

const POSTS_BETWEEN_COPIES = 3;

const add: MemberChange = {
  kind: 'add-member',
  async prepare(nemesis) {
    const { cluster } = nemesis;
    const joining = await cluster.createMember(`firm${cluster.version + 1}`);
    return new ListChange(nemesis, `${joining.name} joined`, { joining });
  },
};

const remove: MemberChange = {
  kind: 'remove-member',
  prepare(nemesis) {
    const leaving = nemesis.random.pick(nemesis.cluster.members);
    return Promise.resolve(new ListChange(nemesis, `${leaving.name} left`, { leaving }));
  },
};

/** A node reads its key only when it starts, so the new key gets a new machine. */
const rekey: MemberChange = {
  kind: 'replace-key',
  async prepare(nemesis) {
    const { cluster } = nemesis;
    const leaving = nemesis.random.pick(cluster.members);
    const joining = await cluster.createMember(`${leaving.company}.${cluster.version + 1}`);
    return new ListChange(nemesis, `${joining.name} replaced ${leaving.name}`, { joining, leaving });
  },
};

class ListChange implements PreparedChange {
  #hasBegun = false;

  constructor(
    private readonly nemesis: Nemesis,
    private readonly description: string,
    private readonly machines: { readonly joining?: Member; readonly leaving?: Member },
  ) {}

  /** Copies the new list to the machines in random order. The new machine starts when it gets the list. */
  async begin(absent: readonly Member[]): Promise<void> {
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    const { nemesis } = this;
    const { cluster } = nemesis;
    const { joining, leaving } = this.machines;
    const readers = cluster.except(...absent);
    if (leaving !== undefined) cluster.retireKey(leaving);
    for (const member of nemesis.shuffled(cluster.members.concat(joining ?? []))) {
      cluster.giveList(member);
      if (member === joining) {
        await cluster.start(joining);
        cluster.members.push(joining);
      }
      await nemesis.hold(POSTS_BETWEEN_COPIES);
    }
    await nemesis.until(`a member has read the list in which ${this.description}`, async () => {
      const statuses = await Promise.all(readers.map((member) => member.getJson<Members>('/members')));
      return statuses.some(
        (status) => status?.file?.state === 'change' || status?.versions?.at(-1)?.number === cluster.version + 1,
      );
    });
  }

  async advance(absent: readonly Member[]): Promise<void> {
    const { cluster } = this.nemesis;
    const { joining, leaving } = this.machines;
    const hasQuorumWithout = (...outsiders: readonly (Member | undefined)[]): boolean => {
      const list = cluster.members.filter((member) => !outsiders.includes(member));
      return list.filter((member) => !absent.includes(member)).length >= quorumOf(list.length);
    };
    // A new machine needs endorsements by the members that stay. After a restart, nobody may have an absent member's.
    const isEndorsed = hasQuorumWithout(joining, leaving);
    if (hasQuorumWithout(joining) && hasQuorumWithout(leaving) && isEndorsed) {
      await cluster.awaitVersion(cluster.version + 1, cluster.except(...absent));
    }
  }

  async finish(): Promise<string> {
    if (!this.#hasBegun) throw new Error(`the fault did not begin the change in which ${this.description}`);
    const { nemesis } = this;
    const { cluster, recording } = nemesis;
    await cluster.awaitNextVersion();
    for (const { name } of cluster.members) {
      await nemesis.until(`the recording has work of ${name}`, () => missingWorkOf(name, recording).length === 0);
    }
    if (this.machines.leaving !== undefined) await shutDown(nemesis, this.machines.leaving);
    return `${this.description} in version ${cluster.version}`;
  }
}

/** Shuts a machine down permanently, once its entries are final. Until then, its disk may have their only copy. */
async function shutDown(nemesis: Nemesis, leaving: Member): Promise<void> {
  const { cluster, recording, workload } = nemesis;
  cluster.members.splice(cluster.members.indexOf(leaving), 1);
  await nemesis.until(`no post to ${leaving.name} is open`, () => !workload.hasOpenPostTo(leaving));
  // The node may hold the rest of a list that got no response. That rest becomes final before this last post.
  await nemesis.until(`${leaving.name} acknowledges a last post`, () => workload.postOnce(leaving));
  const observer = nemesis.random.pick(cluster.members);
  let missing: Acknowledgement | undefined;
  try {
    await nemesis.until(`the entries of ${leaving.name} are final on ${observer.name}`, async () => {
      const { blocks, finalHeight } = await readChain(observer);
      const final = new Set(blocks.slice(0, finalHeight + 1).flatMap(({ entries }) => entries.map(({ id }) => id)));
      missing = recording.acknowledged.find(({ node, id }) => node === leaving.name && !final.has(id));
      return missing === undefined;
    });
  } catch (error) {
    if (missing === undefined) throw error;
    const { id, data } = missing;
    const states = await Promise.all([leaving, ...cluster.members].map((member) => describeNode(member, id)));
    throw new Error([`"${data}" is not final`, ...states].join('\n'), { cause: error });
  }
  await leaving.kill();
}

/** Shows whether an entry has reached this node, and what could hold it up there. */
async function describeNode(member: Member, entryId: string): Promise<string> {
  const paths = [`/transactions/${entryId}`, '/health/ready', '/peers', '/members'];
  const replies = await Promise.all(paths.map(async (path) => String((await member.request(path))?.body)));
  return [`${member.name}:`, ...replies, member.node.output.slice(-4000)].join('\n');
}

export const MEMBER_CHANGES: readonly MemberChange[] = [add, remove, rekey];
