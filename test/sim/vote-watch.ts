import { readFileSync } from 'node:fs';
import type { BlockNode } from '../../src/consensus/block-tree.js';
import { convicts, type Vote } from '../../src/consensus/finality.js';
import { MembersService } from '../../src/node/members/members.service.js';
import type { Node } from '../../src/node/node.js';
import type { SimNetwork } from '../support/sim-network.js';
import { VoteFile, type KeptVotes } from '../../src/node/members/vote-file.js';

/** By the number of members. Written out, so that a fault in the node's own formula shows. */
const QUORUMS = [0, 1, 2, 2, 3, 4, 4, 5];

/**
 * Holds every vote of honest members against the rules. A broken rule splits a network only with much bad luck; here it
 * shows the first time.
 * @param isPlain nobody lies, loses its record or has a wrong clock. Then the rules that serve progress hold, too.
 */
export function watchVotes(net: SimNetwork, isPlain: boolean): void {
  const history = new Map<string, Vote[]>();
  net.onStart = (node) => {
    const members = node.app.get(MembersService);
    const name = members.membership!.parts.gate.member!;
    if (net.liars.has(name)) return;
    const blame = (what: string): void => void net.violations.push(`${name} ${what}`);
    // It recovers the votes that others know. Those that never arrived bind nobody.
    if (members.problem !== undefined || !history.has(name)) history.set(name, []);
    const cast = history.get(name)!;
    members.events.on('votes', (votes) => {
      const kept = readFileSync(node.config.members.votesPath!, 'utf8');
      if (!kept.includes(votes.at(-1)!.signature)) blame('sent a vote that is not on disk');
      if (members.membership!.parts.voting.contradiction !== undefined) blame('voted after a contradiction');
      for (const vote of votes) {
        if (cast.some((old) => convicts(vote, old))) blame(`contradicts itself in round ${vote.round}`);
        cast.push(vote);
      }
      if (isPlain && votes.length === 1 && votes[0]!.kind === 'prepare') faultsOf(node, votes[0]!).forEach(blame);
    });
    members.events.on('final', ({ hash, height }) => {
      if (recordOf(node).final.hash !== hash) blame(`called block ${height} final before that was on disk`);
      const isCommitted = agreed(members).some((vote) => vote.kind === 'commit' && vote.hash === hash);
      if (!isCommitted) blame(`made block ${height} final without a quorum of commits`);
    });
    members.events.on('overdue', () => {
      const { chain } = node;
      const certified = certifiedOf(node);
      if (!isPlain || certified === undefined) return;
      if (!chain.isActive(certified)) blame('does not follow the certified block');
      const rivals = chain.nodesAt(chain.tip.height).filter((other) => chain.contains(other, certified));
      if (rivals.some(({ hash }) => hash < chain.tip.hash)) blame('keeps the greater hash of a tie');
    });
  };
}

function* faultsOf(node: Node, { member, round, hash }: Vote): Generator<string, undefined> {
  const { app, chain } = node;
  const members = app.get(MembersService);
  const near = members.membership!.parts.voting.view.filter((vote) => vote.round >= round - 1);
  // New members skip the rounds in which an earlier key may have voted.
  const { forgotten } = recordOf(node);
  const others = near.filter((vote) => vote.kind === 'prepare' && vote.round === round && vote.member !== member);
  if (round > forgotten + 1 && others.length === 0 && !isQuorum(members, near)) yield `runs ahead to round ${round}`;
  const certified = certifiedOf(node);
  if (certified === undefined) return;
  if (!chain.contains(chain.node(hash)!, certified)) yield 'prepared a block beside the certified one';
  const offered = others
    .flatMap((vote) => chain.node(vote.hash) ?? [])
    .filter((block) => chain.isActive(block) && block.height > certified.height);
  if (offered.length > 0 && !others.some((vote) => vote.hash === hash)) yield 'did not join the others';
}

function recordOf({ config, chain }: Node): KeptVotes {
  return new VoteFile(config.members.votesPath!).load(chain.genesis.hash) as KeptVotes;
}

function isQuorum({ voters }: MembersService, votes: readonly Vote[]): boolean {
  return new Set(votes.map(({ member }) => member)).size >= QUORUMS[voters!.names.length]!;
}

/** One vote of each quorum that the node knows, the highest round first. */
function agreed(members: MembersService): Vote[] {
  const groups = Map.groupBy(
    members.membership!.parts.voting.view,
    ({ kind, round, hash }) => `${kind} ${round} ${hash}`,
  );
  const quorums = [...groups.values()].filter((votes) => isQuorum(members, votes));
  return quorums.map(([vote]) => vote!).sort((one, other) => other.round - one.round);
}

/** Undefined while the node fetches it. */
function certifiedOf({ app, chain }: Node): BlockNode | undefined {
  const members = app.get(MembersService);
  return members.lacksBlocks ? undefined : chain.node(agreed(members)[0]?.hash ?? chain.genesis.hash);
}
