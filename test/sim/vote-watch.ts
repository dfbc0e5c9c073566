import { readFileSync } from 'node:fs';
import type { BlockNode } from '../../src/consensus/block-tree.js';
import { provesEquivocation, type Vote } from '../../src/log/consensus/membership/finality.js';
import type { Version } from '../../src/log/consensus/membership/version.js';
import { VersionKeeper } from '../../src/log/node/members/list/version-keeper.js';
import { MembersService } from '../../src/log/node/members/members.service.js';
import { voteFileOf } from '../../src/log/node/members/record/open-record.js';
import type { KeptVotes } from '../../src/log/node/members/record/vote-file.js';
import type { Node } from '../../src/node/node.js';
import { DATABASE } from '../../src/node/base/common/injection-keys.js';
import { membershipOf } from '../support/members.js';
import type { SimNetwork } from '../support/sim-network.js';

/**
 * Quorum sizes, indexed by the number of members. They are listed explicitly to catch a bug in the node's own formula.
 */
const QUORUMS = [0, 1, 2, 2, 3, 4, 4, 5];

/**
 * Checks every vote of an honest member against the voting rules. A violated rule only rarely splits a network, but
 * this check detects the first violation.
 * @param isPlain whether no member equivocates, loses its record or has a wrong clock. If so, the liveness rules are
 * checked too.
 * @param faulty the nodes that may break the rules. Names can be added during the run.
 */
export function watchVotes(net: SimNetwork, isPlain: boolean, faulty: ReadonlySet<string> = new Set()): void {
  /** Votes cast, indexed by key and then by version id, because rounds restart with each version. */
  const castByKey = new Map<string | undefined, Map<string, Vote[]>>();
  /** Blocks for which some node has seen a quorum of commits. */
  const committed = new Set<string>();
  net.startWatchers.push((node) => {
    const members = node.app.get(MembersService);
    const membership = members.membership;
    const name = node.config.node.nodeId;
    const { key, member } = membership.gate;
    const hasCommits = (hash: string): boolean =>
      agreed(members).some((vote) => vote.kind === 'commit' && vote.hash === hash);
    members.events.on('final', ({ hash }) => {
      if (hasCommits(hash)) committed.add(hash);
    });
    if (net.equivocators.has(member ?? name) || name === 'twin') return;
    const report = (what: string): void => {
      if (!faulty.has(name)) net.violations.push(`${name} ${what}`);
    };
    // A recovering member gets back the votes that others know. Votes that never arrived anywhere are not binding.
    if (members.problem !== undefined || !castByKey.has(key)) castByKey.set(key, new Map());
    const castByVersion = castByKey.get(key)!;
    members.events.on('votes', (votes) => {
      const { version, voting } = membership;
      const kept = readFileSync(node.config.members.votesPath!, 'utf8');
      if (!kept.includes(votes.at(-1)!.signature)) report('sent a vote that is not on disk');
      if (voting.contradiction !== undefined) report('voted after a contradiction');
      const cast = castByVersion.get(version.id) ?? [];
      castByVersion.set(version.id, cast);
      for (const vote of votes) {
        if (cast.some((old) => provesEquivocation(vote, old))) report(`contradicts itself in round ${vote.round}`);
        if (isPastHandover(node, vote)) report('voted for a block after the handover block');
        cast.push(vote);
      }
      if (isPlain && votes.length === 1 && votes[0]!.kind === 'prepare') faultsOf(node, votes[0]!).forEach(report);
    });
    members.events.on('final', ({ hash, height }) => {
      const { version } = membership;
      // A node that adopts a history has no commits of its own for the block at which the last version starts.
      const isStart = hash === version.block;
      // A follower whose data is in memory has no record.
      const isRecorded = (): boolean => voteFileOf(node.config) === undefined || recordOf(node).final.hash === hash;
      const isOnDisk = isStart ? storedVersionOf(node)?.id === version.id : isRecorded();
      if (!isOnDisk) report(`called block ${height} final before that was on disk`);
      const isCommitted = isStart ? committed.has(hash) || version.recovery !== undefined : hasCommits(hash);
      if (!isCommitted) report(`made block ${height} final without a quorum of commits`);
    });
    members.events.on('version', ({ block, number, recovery }) => {
      if (number === 0 || recovery !== undefined || committed.has(block)) return;
      report(`entered version ${number} before its handover block was final`);
    });
    members.events.on('overdue', () => {
      const { chain } = node;
      const certified = certifiedOf(node);
      if (!isPlain || certified === undefined) return;
      if (!chain.isActive(certified)) report('does not follow the certified block');
      if (membership.ruleSwitch.isOn) return;
      const rivals = chain.state.tree.at(chain.tip.height).filter((other) => chain.contains(other, certified));
      if (rivals.some(({ hash }) => hash < chain.tip.hash)) report('keeps the greater hash of a tie');
    });
  });
}

function isPastHandover(node: Node, { hash }: Vote): boolean {
  const [handover, block] = [membershipOf(node).scan.handover?.block, node.chain.node(hash)!];
  return handover !== undefined && block !== handover && node.chain.contains(block, handover);
}

function storedVersionOf({ app, chain, config }: Node): Version | undefined {
  return new VersionKeeper(app.get(DATABASE), chain.genesis.hash, config.members.votesPath).load()?.versions.at(-1);
}

function* faultsOf(node: Node, { member, round, hash }: Vote): Generator<string, undefined> {
  const { app, chain } = node;
  const members = app.get(MembersService);
  const near = members.membership.voting.view.filter((vote) => vote.round >= round - 1);
  // New members skip the rounds in which an earlier key may have voted.
  const { forgotten } = recordOf(node);
  const others = near.filter((vote) => vote.kind === 'prepare' && vote.round === round && vote.member !== member);
  if (round > forgotten + 1 && others.length === 0 && !isQuorum(members, near))
    yield `advances to round ${round} without a quorum`;
  const certified = certifiedOf(node);
  if (certified === undefined) return;
  if (!chain.contains(chain.node(hash)!, certified)) yield 'prepared a block that does not extend the certified block';
  if (members.membership.ruleSwitch.isOn) {
    if (hash === certified.hash) return;
    if (chain.node(hash)!.parent?.hash !== certified.hash) yield 'prepared more than one block';
    const proposer = members.memberNames.toSorted().at((round - certified.height) % members.memberNames.length);
    const isProposed = proposer === member || others.some((vote) => vote.member === proposer && vote.hash === hash);
    if (!isProposed) yield `prepared a block that ${proposer} did not propose`;
    return;
  }
  const offered = others
    .flatMap((vote) => chain.node(vote.hash) ?? [])
    .filter((block) => chain.isActive(block) && block.height > certified.height);
  if (offered.length > 0 && !others.some((vote) => vote.hash === hash))
    yield 'did not vote for a block that other members prepared';
}

function recordOf({ config, chain }: Node): KeptVotes {
  return voteFileOf(config)!.load(chain.genesis.hash) as KeptVotes;
}

/** While a vote record has two lists, a quorum of either counts. */
function isQuorum({ membership }: MembersService, votes: readonly Vote[]): boolean {
  const hasVoted = (name: string): boolean => votes.some(({ member }) => member === name);
  return membership.voting.state.lists.some((list) => list.filter(hasVoted).length >= QUORUMS[list.length]!);
}

/** Returns one vote from each quorum that the node knows, highest round first. */
function agreed(members: MembersService): Vote[] {
  const groups = Map.groupBy(members.membership.voting.view, ({ kind, round, hash }) => `${kind} ${round} ${hash}`);
  const quorums = [...groups.values()].filter((votes) => isQuorum(members, votes));
  return quorums.map(([vote]) => vote!).sort((one, other) => other.round - one.round);
}

/** Returns the certified block, or undefined while the node is still fetching it. */
function certifiedOf({ app, chain }: Node): BlockNode | undefined {
  const members = app.get(MembersService);
  const { version, voting } = members.membership;
  return voting.missingBlock === undefined ? chain.node(agreed(members)[0]?.hash ?? version.block) : undefined;
}
