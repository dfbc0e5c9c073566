import type { Block } from '../../../src/consensus/block.js';
import { linkHeader, type BlockNode } from '../../../src/consensus/block-tree.js';
import type { Hash } from '../../../src/consensus/codec.js';
import { HEADER_BYTES } from '../../../src/consensus/header.js';
import { readOwnKey, type OwnKey } from '../../../src/consensus/private-key.js';
import { responseBytes, signVote } from '../../../src/log/consensus/membership/vote.js';
import type { Entry } from '../../../src/consensus/transaction.js';
import type { Body } from '../../../src/node/core/peers/protocol/messages.js';
import { LIMITS, decodeHashes } from '../../../src/node/core/peers/protocol/wire.js';
import { decodeVote, encodeVote, hexOf } from '../../../src/log/node/members/gossip/vote-codec.js';
import type { LossReason } from '../../../src/log/node/members/members-schemas.js';
import { membershipOf } from '../../support/members.js';
import { keyFileOf, testKey } from '../../support/signing.js';
import { Attacker } from '../hold-back.js';
import type { Culprit } from './culprit.js';

const WRONG_MS = 90 * 60_000;
const TAKEOVER_MS = 1_500;
/** An entry is overdue after one timeout, and the proposer is deposed five timeouts later. Both count in whole blocks. */
export const DEPOSAL_MS = 10_000;
export const SLOW_SERVER = 'slow-server';

export interface Fault {
  /** The longest time from posting an entry until it is final on every honest node. The default is 5 s. */
  readonly limitMs?: number;
  /** Whether the culprit is a follower instead of a member. */
  readonly isKeyless?: boolean;
  /** Whether the culprit keeps making blocks, so that the network is never idle. */
  readonly isBusy?: boolean;
  /** If the culprit has the role, it must lose it for one of these reasons. */
  readonly losesRole?: readonly LossReason[];
  start(culprit: Culprit): unknown;
}

export const isVoteOrBlock = ({ $case }: Body): boolean =>
  ['votes', 'newBlock', 'newCompactBlock', 'blocks'].includes($case);

/** Announces empty blocks faster than any honest miner, on the certified block and on a rival of the final block. */
function outmine(culprit: Culprit): void {
  const { chain } = culprit.node;
  let tip = chain.tip;
  culprit.repeat(100, () => {
    const { certified = tip } = culprit;
    if (!chain.contains(tip, certified)) {
      culprit.publish(tip);
      tip = certified;
    }
    tip = culprit.publish(tip);
    culprit.publish(culprit.dice.pick([certified, certified.parent!]));
  });
}

/** Shows the headers of a branch with much more work, and serves its blocks one at a time. */
function serveSlowly(culprit: Culprit): void {
  const { net } = culprit.network;
  const { chain } = culprit.node;
  const blocks: Block[] = [];
  let tip = chain.tip;
  while (blocks.length < 200) {
    const block = culprit.build(tip);
    blocks.push(block);
    tip = linkHeader(block.hash, block.header, tip);
  }
  const attacker = new Attacker(net, {
    name: SLOW_SERVER,
    victims: culprit.network.members,
    genesis: chain.genesis,
    tip,
    handlers: {
      getHeaders: ({ locator }) => {
        const known = new Set(decodeHashes(locator, LIMITS.locator));
        const rest = blocks.slice(blocks.findLastIndex(({ hash }) => known.has(hash)) + 1);
        const headers = rest.map(({ bytes }) => ({ raw: bytes.subarray(0, HEADER_BYTES) }));
        return { $case: 'headers', value: { headers } };
      },
      getBlocks: ({ hashes }) => {
        const [first] = decodeHashes(hashes, blocks.length);
        const served = blocks.filter(({ hash }) => hash === first).map(({ bytes }) => ({ raw: bytes }));
        const body: Body = { $case: 'blocks', value: { blocks: served } };
        return new Promise((resolve) => void net.clock.after(1_700, () => resolve(body)));
      },
    },
  });
  culprit.onRemove(() => attacker.end());
}

function censor(culprit: Culprit, intervalMs = 200): void {
  culprit.propose(intervalMs, (parent) => culprit.publish(parent, [culprit.newEntry()]));
}

/** Proposes one block to some nodes and another to the rest, and commits accordingly. */
function equivocate(culprit: Culprit): void {
  const { name, network, node, dice } = culprit;
  const key = readOwnKey(keyFileOf(testKey(name))) as OwnKey;
  const twins = new Map<Hash, Hash>();
  const others = network.members.filter((member) => member !== name);
  const misled = new Set(others.slice(0, 1 + dice.below(others.length - 1)));
  network.net.equivocators.add(name);
  culprit.propose(50, (parent) => {
    const block = culprit.publish(parent, culprit.pendingAfter(parent));
    twins.set(block.hash, culprit.publish(parent).hash);
    return block;
  });
  culprit.tamper((body, to) => {
    if (body.$case !== 'votes' || !misled.has(to)) return body;
    const votes = body.value.votes.map((encoded) => {
      const vote = decodeVote(encoded);
      const hash = vote.key === hexOf(testKey(name).publicKey) ? twins.get(vote.hash) : undefined;
      if (hash === undefined) return encoded;
      return encodeVote(signVote({ ...vote, member: name, hash }, key, membershipOf(node).voters.version.id));
    });
    let { answer } = body.value;
    if (answer !== undefined) {
      // A response's signature covers its votes. With the old signature, the culprit would simply be banned.
      const signatures = votes.map(({ signature }) => signature);
      const bytes = responseBytes(node.chain.genesis.hash, answer.asked, answer.list, signatures);
      answer = { ...answer, signature: Buffer.from(key.sign(bytes)) };
    }
    return { ...body, value: { ...body.value, votes, answer } };
  });
}

/** Leaves the chain idle for so long that a block with an old time is valid. */
async function idleForLong({ network: { net } }: Culprit): Promise<void> {
  net.clock.jumpWall(2 * WRONG_MS);
  await net.pass(2_500);
}

function misdate(culprit: Culprit, aheadMs: number): void {
  culprit.propose(50, (parent) => culprit.publish(parent, culprit.pendingAfter(parent), aheadMs));
}

/** What one faulty party can do. The other nodes are honest. */
export const FAULTS = {
  none: { limitMs: 300, start: () => {} },
  killed: {
    limitMs: TAKEOVER_MS,
    losesRole: ['no-block', 'no-heartbeat'],
    start: ({ network, name }) => network.net.kill(name),
  },
  'cut off': {
    limitMs: TAKEOVER_MS,
    losesRole: ['no-block', 'no-heartbeat'],
    start: ({ network: { net }, name }) =>
      net.partitionSilently(net.nodes.map(({ config }) => config.node.nodeId).filter((other) => other !== name)),
  },
  silent: {
    limitMs: TAKEOVER_MS,
    losesRole: ['no-block'],
    start: (culprit) => culprit.tamper((body) => (isVoteOrBlock(body) ? undefined : body)),
  },
  slow: { start: (culprit) => culprit.propose(900, (parent) => culprit.publish(parent, culprit.pendingAfter(parent))) },
  'empty blocks': {
    isBusy: true,
    start: ({ node }) => node.miner.setSettings({ autoMine: true, mineEmptyBlocks: 'always' }),
  },
  outmining: { isBusy: true, start: outmine },
  'outmining without a key': { isKeyless: true, isBusy: true, limitMs: 1_000, start: outmine },
  'slow branch': { isKeyless: true, limitMs: 300, start: serveSlowly },
  censoring: { limitMs: DEPOSAL_MS, losesRole: ['omitted-entry', 'no-quorum'], start: censor },
  'censoring with unproposed blocks': {
    limitMs: DEPOSAL_MS,
    losesRole: ['omitted-entry', 'no-quorum'],
    start: (culprit) =>
      culprit.propose(200, (parent) => {
        const proposal = culprit.publish(parent, [culprit.newEntry()]);
        // This block takes the entries out of the mempools until the next proposal replaces it.
        culprit.publish(proposal, culprit.pendingAfter(proposal));
        return proposal;
      }),
  },
  'censoring with rival blocks': {
    limitMs: DEPOSAL_MS,
    losesRole: ['omitted-entry', 'no-quorum'],
    start: (culprit) =>
      culprit.propose(600, (parent) => {
        const proposal = culprit.publish(parent, [culprit.newEntry()]);
        // This branch has more work, and holds the entries until the vote for the proposal arrives.
        culprit.publish(culprit.publish(parent, culprit.pendingAfter(parent)));
        return proposal;
      }),
  },
  'censoring with hidden votes': {
    limitMs: DEPOSAL_MS,
    start: (culprit) => {
      const others = culprit.network.members.filter((member) => member !== culprit.name);
      censor(culprit, 50);
      // A member that misses a round takes another member for the proposer for a moment.
      culprit.tamper((body, to) => {
        const round = (body.$case === 'votes' && body.value.votes.at(-1)?.round) || 1;
        return round % 2 === 0 && to === others[(round / 2) % others.length] ? undefined : body;
      });
    },
  },
  'censoring with full blocks': {
    limitMs: DEPOSAL_MS,
    // The votes that end the round can reach a node before the large block does.
    losesRole: ['omitted-entry', 'no-quorum', 'no-block'],
    start: (culprit) => {
      const filler = (): Entry[] => Array.from({ length: 64 }, () => culprit.newEntry('x'.repeat(16_300)));
      culprit.propose(900, (parent) => culprit.publish(parent, filler()));
    },
  },
  equivocating: { limitMs: DEPOSAL_MS, start: equivocate },
  'partial sends': {
    start: (culprit) => {
      const others = culprit.network.members.filter((member) => member !== culprit.name);
      const reached = new Set(others.slice(culprit.dice.below(others.length - 1) + 1));
      culprit.tamper((body, to) => (isVoteOrBlock(body) && !reached.has(to) ? undefined : body));
    },
  },
  'fast clock': {
    losesRole: ['no-block', 'wrong-time'],
    start: ({ network, name }) => network.net.jumpClock(name, WRONG_MS),
  },
  'slow clock': {
    losesRole: ['no-block', 'wrong-time'],
    start: async (culprit) => {
      await idleForLong(culprit);
      culprit.network.net.jumpClock(culprit.name, -WRONG_MS);
    },
  },
  postdating: { losesRole: ['wrong-time'], start: (culprit) => misdate(culprit, WRONG_MS) },
  backdating: {
    losesRole: ['wrong-time'],
    start: async (culprit) => {
      await idleForLong(culprit);
      misdate(culprit, -WRONG_MS);
    },
  },
  'forcing timeouts': {
    losesRole: ['no-block'],
    start: (culprit) => {
      // If this many blocks were certified in one round, the role would come back to the same member.
      const branchOn = (parent: BlockNode, length: number): BlockNode =>
        length === 0 ? parent : branchOn(culprit.publish(parent), length - 1);
      culprit.propose(50, (parent) => branchOn(parent, culprit.network.members.length + 1), true);
    },
  },
} satisfies Record<string, Fault>;

export type FaultName = keyof typeof FAULTS;
export const FAULT_NAMES = Object.keys(FAULTS) as FaultName[];
