import { MembersService } from '../../../src/log/node/members/members.service.js';
import { PeerMessage } from '../../../src/node/core/peers/generated/minichain/v1/peer.js';
import type { Body } from '../../../src/node/core/peers/protocol/messages.js';
import type { Node } from '../../../src/node/node.js';
import { writeMembers } from '../../support/members.js';
import type { SimNetwork } from '../../support/sim-network.js';
import type { Stage } from '../scenario.js';
import { watchVotes } from '../vote-watch.js';

const MAX_MEMBERS = 7;

/** Returns the body to deliver instead, or undefined to drop the message. */
export type Tap = (body: Body, from: string, to: string) => Body | undefined;

export const membersOf = ({ app }: Node): MembersService => app.get(MembersService);
export const nameOf = ({ config }: Node): string => config.node.nodeId;

/** A full mesh of members and at least one follower. All times are virtual. */
export class SimMemberMesh {
  readonly net: SimNetwork;
  readonly members: readonly string[];
  readonly follower: string;
  /** Sees every message before its receiver does. */
  tap: Tap | undefined;
  /** Number of votes that each node has cast. */
  readonly votes = new Map<string, number>();
  /** Nodes whose votes are not checked. */
  readonly faulty = new Set<string>();

  private constructor(
    { net, names }: Pick<Stage, 'net' | 'names'>,
    private readonly isDurable: boolean,
  ) {
    this.net = net;
    this.members = names.slice(0, Math.min(MAX_MEMBERS, Math.max(3, names.length - 1)));
    this.follower = names[this.members.length] ?? 'follower';
  }

  /** Resolves when the proposer rule is on at every node, and the network is idle. */
  static async start(stage: Pick<Stage, 'net' | 'names'>, isDurable = false): Promise<SimMemberMesh> {
    const network = new SimMemberMesh(stage, isDurable);
    const { net, members, follower, votes } = network;
    watchVotes(net, true, network.faulty);
    net.startWatchers.push((node) => {
      const name = nameOf(node);
      membersOf(node).events.on('votes', ({ length }) => votes.set(name, (votes.get(name) ?? 0) + length));
    });
    for (const name of new Set([...members, follower, ...stage.names])) await network.add(name);
    await net.meshed();
    await net.inVersion(1);
    await network.ruleIs('on');
    await net.signed();
    return network;
  }

  /** The proposer according to the follower. */
  get proposer(): string {
    return membersOf(this.net.node(this.follower)).proposerRule.proposer!;
  }

  /** The members other than the proposer, in the order in which they would get the role. */
  get successors(): string[] {
    const at = this.members.indexOf(this.proposer);
    return [...this.members.slice(at + 1), ...this.members.slice(0, at)];
  }

  add(name: string, settings: Readonly<Record<string, string>> = {}): Promise<Node> {
    const { net, members } = this;
    return net.addMember(name, {
      key: members.includes(name) ? name : null,
      list: writeMembers(net.directory, members),
      bootstrap: members.filter((other) => other !== name),
      isDurable: this.isDurable,
      dialect: { outgoing: (bytes) => [bytes], incoming: (bytes, from) => this.#deliver(bytes, from, name) },
      settings,
    });
  }

  /** Waits until the rule has this state at these nodes (by default all). */
  ruleIs(state: string, nodes = this.net.nodes): Promise<void> {
    const isThere = (node: Node): boolean => membersOf(node).membership.ruleSwitch.state === state;
    return this.net.until(`the state of the proposer rule is ${state}`, () => nodes.every(isThere), 20_000);
  }

  /** Posts an entry, and waits until it is final on these nodes (by default all). Returns how long that took. */
  async write(name: string, limitMs: number, nodes = this.net.nodes): Promise<number> {
    const { net } = this;
    const startMs = net.clock.monotonicMs();
    const id = await net.post(name, `written at ${startMs}`);
    await net.until('the entry is final', () => nodes.every((node) => isFinalAt(node, id)), limitMs);
    return net.clock.monotonicMs() - startMs;
  }

  #deliver(bytes: Uint8Array, from: string, to: string): Uint8Array | undefined {
    if (this.tap === undefined) return bytes;
    const message = PeerMessage.decode(bytes);
    const body = message.body && this.tap(message.body, from, to);
    if (body === message.body) return bytes;
    return body && PeerMessage.encode({ ...message, body }).finish();
  }
}

export function isFinalAt({ chain }: Node, id: string): boolean {
  const found = chain.entries.find(id);
  return found !== undefined && chain.isFinal(found.node) === true;
}
