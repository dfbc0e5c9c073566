import { describe, expect, it } from 'vitest';
import { fakeHash } from '../../../../test/support/consensus.js';
import { linkHeader, type BlockNode } from '../../../consensus/block-tree.js';
import type { Hash } from '../../../consensus/codec.js';
import {
  Finality,
  MAX_ROUND,
  provesEquivocation,
  quorumOf,
  type FinalityOptions,
  type Vote,
  type VotedChain,
} from './finality.js';

/** Numbered blocks of equal difficulty. A smaller number has a smaller hash. Block 0 is the genesis. */
class Tree implements VotedChain {
  readonly #nodes = new Map<Hash, BlockNode>();
  tip = this.add(0, undefined);

  /** Stores a block and makes it the tip. */
  add(number: number, parent: number | undefined): BlockNode {
    const before = parent === undefined ? undefined : this.#nodes.get(fakeHash(parent));
    const node = linkHeader(fakeHash(number), { time: 0, bits: 0x2100ffff }, before);
    this.#nodes.set(node.hash, node);
    return (this.tip = node);
  }

  node(hash: Hash): BlockNode | undefined {
    return this.#nodes.get(hash);
  }

  contains(block: BlockNode, ancestor: BlockNode): boolean {
    let at: BlockNode | undefined = block;
    while (at !== undefined && at !== ancestor) at = at.parent;
    return at !== undefined;
  }
}

type Kind = Vote['kind'];
const vote = (
  member: string,
  kind: Kind,
  round: number,
  block: number,
  source = kind === 'commit' ? round : 0,
): Vote => ({
  ...{ member, kind, round, source },
  hash: fakeHash(block),
});
const sign = (own: Vote): Vote => own;
const OVERDUE = { isOverdue: true };
const THREE = ['ann', 'bob', 'cyd'];

/** Creates the finality state of a member, by default Ann. */
function ann(chain: Tree, options: Partial<FinalityOptions<Vote>> = {}): Finality<Vote> {
  return new Finality({ lists: [THREE], self: 'ann', chain, genesis: fakeHash(0), ...options });
}

/** Creates a linear chain of blocks 1 to `height`. */
function linearChain(height: number): Tree {
  const chain = new Tree();
  for (let number = 1; number <= height; number++) chain.add(number, number - 1);
  return chain;
}

describe('quorumOf', () => {
  it.each([
    [1, 1],
    [2, 2],
    [3, 2],
    [4, 3],
    [5, 4],
    [6, 4],
    [7, 5],
  ])('maps %i members to a quorum of %i', (members, quorum) => {
    expect(quorumOf(members)).toBe(quorum);
  });

  it('makes any two quorums share two members from four members on, so one equivocating member is not enough', () => {
    for (let members = 4; members < 30; members++) expect(2 * quorumOf(members) - members).toBeGreaterThanOrEqual(2);
  });
});

describe('finalising a block', () => {
  it('succeeds after a quorum has prepared the block and committed to it', () => {
    const core = ann(linearChain(1));
    expect(core.next(sign)).toEqual([vote('ann', 'prepare', 1, 1)]);
    core.addVotes([vote('bob', 'prepare', 1, 1)]);
    expect(core.certified.hash).toBe(fakeHash(1));
    expect(core.next(sign)).toEqual([vote('ann', 'commit', 1, 1)]);
    expect(core.final.hash).toBe(fakeHash(0));
    core.addVotes([vote('bob', 'commit', 1, 1)]);
    expect(core.final.hash).toBe(fakeHash(1));
    expect(core.next(sign, OVERDUE)).toEqual([]);
  });

  it('does not succeed with prepare votes alone, even from all members', () => {
    const core = ann(linearChain(1));
    core.addVotes(THREE.map((name) => vote(name, 'prepare', 1, 1)));
    expect(core.final.hash).toBe(fakeHash(0));
  });

  it('does not succeed with votes from one member, from non-members, or for different blocks or rounds', () => {
    const core = ann(linearChain(2), { self: undefined });
    expect(core.addVotes(['zoe', 'yan', 'xia'].map((name) => vote(name, 'commit', 1, 1)))).toEqual([]);
    core.addVotes([vote('bob', 'commit', 1, 1), vote('bob', 'commit', 1, 1)]);
    core.addVotes([vote('cyd', 'commit', 2, 1), vote('ann', 'commit', 1, 2)]);
    expect(core.final.hash).toBe(fakeHash(0));
    expect(core.view.map(({ member }) => member).sort()).toEqual(THREE);
  });

  it('accepts a quorum of the previous list until a block is final under the new one', () => {
    const lists = [[...THREE, 'dee'], THREE];
    const core = ann(linearChain(1), { lists });
    core.addVotes([vote('bob', 'commit', 1, 1), vote('cyd', 'commit', 1, 1)]);
    expect(core.final.hash).toBe(fakeHash(1));
    core.dropPreviousList();
    core.addVotes([vote('bob', 'commit', 2, 1), vote('cyd', 'commit', 2, 1)]);
    expect(core.final.round).toBe(1);
  });

  it('waits for the block if its votes arrive first', () => {
    const chain = linearChain(1);
    const core = ann(chain);
    core.addVotes([vote('bob', 'commit', 4, 2), vote('cyd', 'commit', 4, 2)]);
    expect(core.missing?.hash).toBe(fakeHash(2));
    core.onBlocks();
    expect(core.final.hash).toBe(fakeHash(0));
    chain.add(2, 1);
    core.onBlocks();
    expect([core.final.hash, core.missing]).toEqual([fakeHash(2), undefined]);
  });

  it('keeps the commits for a missing block if the prepares of their round arrive later', () => {
    const chain = linearChain(1);
    const core = ann(chain);
    core.addVotes([vote('bob', 'commit', 4, 2), vote('cyd', 'commit', 4, 2)]);
    core.addVotes([vote('bob', 'prepare', 4, 2), vote('cyd', 'prepare', 4, 2)]);
    chain.add(2, 1);
    core.onBlocks();
    expect(core.final.hash).toBe(fakeHash(2));
  });

  it('stops fetching a block that was only prepared in an earlier round', () => {
    const core = ann(linearChain(1));
    core.addVotes([vote('bob', 'prepare', 1, 9), vote('cyd', 'prepare', 1, 9)]);
    expect(core.missing?.hash).toBe(fakeHash(9));
    core.addVotes([vote('bob', 'commit', 2, 1), vote('cyd', 'commit', 2, 1)]);
    expect([core.final.hash, core.missing]).toEqual([fakeHash(1), undefined]);
  });

  it('reports the final block as missing after a restart without the chain', () => {
    const core = ann(linearChain(1));
    core.addVotes([vote('bob', 'commit', 4, 1), vote('cyd', 'commit', 4, 1)]);
    const chain = new Tree();
    const after = ann(chain, { record: core.record });
    expect(after.missing?.hash).toBe(fakeHash(1));
    chain.add(1, 0);
    after.onBlocks();
    expect([after.final.hash, after.missing]).toEqual([fakeHash(1), undefined]);
  });

  it.each([1, 2, 3])(
    'keeps the final block against a conflicting quorum in round %i, and records the contradiction',
    (round) => {
      const chain = linearChain(1);
      chain.add(9, 0);
      const core = ann(chain, { self: undefined });
      core.addVotes([vote('ann', 'commit', 2, 1), vote('bob', 'commit', 2, 1)]);
      core.addVotes([vote('ann', 'commit', 1, 0), vote('bob', 'commit', 1, 0)]);
      expect(core.contradiction).toBeUndefined();
      core.addVotes([vote('bob', 'commit', round, 9), vote('cyd', 'commit', round, 9)]);
      expect(core.final.hash).toBe(fakeHash(1));
      expect(core.contradiction?.hash).toBe(fakeHash(9));
    },
  );
});

describe('fork choice', () => {
  /** Creates two branches that start at the genesis: blocks 1 and 2, and blocks 11, 12 and 13. */
  function fork(): { chain: Tree; short: BlockNode; long: BlockNode } {
    const chain = linearChain(2);
    const short = chain.tip;
    chain.add(11, 0);
    chain.add(12, 11);
    return { chain, short, long: chain.add(13, 12) };
  }

  it('prefers more work, and on a tie the smaller hash, regardless of arrival order', () => {
    const { chain, short, long } = fork();
    const core = ann(chain);
    expect([core.isBetter(long, short), core.isBetter(short, long)]).toEqual([true, false]);
    const tie = long.parent!;
    expect([core.isBetter(short, tie), core.isBetter(tie, short)]).toEqual([true, false]);
  });

  it('prefers the certified block over more work', () => {
    const { chain, short, long } = fork();
    const core = ann(chain);
    core.addVotes([vote('bob', 'prepare', 1, 1), vote('cyd', 'prepare', 1, 1)]);
    expect([core.isBetter(long, short), core.isBetter(short, long)]).toEqual([false, true]);
    expect(core.decides(short, long)).toBe('one');
  });

  it('prefers the final block over more work, and then the certificate of the highest round', () => {
    const { chain, short, long } = fork();
    const core = ann(chain);
    core.addVotes([vote('bob', 'commit', 1, 1), vote('cyd', 'commit', 1, 1)]);
    expect(core.isBetter(short, long)).toBe(true);
    const certified = chain.add(5, 1);
    core.addVotes([vote('bob', 'prepare', 2, 5), vote('cyd', 'prepare', 2, 5)]);
    const longer = chain.add(4, 2);
    expect([core.isBetter(certified, longer), core.isBetter(longer, certified)]).toEqual([true, false]);
  });
});

describe('a member', () => {
  it('prepares only descendants of the highest certified block', () => {
    const chain = linearChain(1);
    chain.add(11, 0);
    const core = ann(chain);
    core.addVotes([vote('bob', 'prepare', 1, 1), vote('cyd', 'prepare', 1, 1)]);
    expect(core.next(sign, OVERDUE)).toEqual([]);
  });

  it('does not join others who prepare an ancestor of the certified block', () => {
    const core = ann(linearChain(3));
    core.addVotes([vote('bob', 'prepare', 1, 2), vote('cyd', 'prepare', 1, 2)]);
    core.addVotes([vote('bob', 'prepare', 2, 1), vote('cyd', 'prepare', 2, 1)]);
    expect(core.next(sign).at(-1)).toEqual(vote('ann', 'prepare', 3, 3, 2));
    const other = ann(linearChain(3));
    other.addVotes([vote('bob', 'prepare', 1, 2), vote('cyd', 'prepare', 1, 2)]);
    other.addVotes([vote('bob', 'prepare', 2, 1)]);
    expect(other.next(sign)).toEqual([vote('ann', 'commit', 1, 2), vote('ann', 'prepare', 2, 3, 1)]);
  });

  it('does not commit to a certificate after it has prepared in a later round', () => {
    const core = ann(linearChain(1));
    const [first] = core.next(sign);
    core.addVotes([vote('cyd', 'prepare', 1, 7)]);
    expect(core.next(sign, OVERDUE)).toEqual([vote('ann', 'prepare', 2, 1)]);
    core.addVotes([first!, vote('bob', 'prepare', 1, 1)]);
    expect(core.certified.round).toBe(1);
    expect(core.next(sign)).toEqual([]);
    expect(core.evidence.size).toBe(0);
  });

  it('advances after a failed round, but not on its own', () => {
    const core = ann(linearChain(1));
    core.next(sign);
    expect([core.next(sign), core.next(sign, OVERDUE)]).toEqual([[], []]);
    core.addVotes([vote('bob', 'prepare', 1, 8)]);
    expect(core.next(sign)).toEqual([]);
    expect(core.next(sign, OVERDUE)).toEqual([vote('ann', 'prepare', 2, 1)]);
    expect(core.next(sign, OVERDUE)).toEqual([]);
  });

  it('catches up immediately with a quorum that is rounds ahead, but ignores a single vote for an implausibly high round', () => {
    const core = ann(linearChain(1), { lists: [['ann', 'bob', 'cyd', 'dee']] });
    core.next(sign);
    core.addVotes([vote('bob', 'prepare', 9, 7), vote('cyd', 'prepare', 8, 8), vote('dee', 'prepare', 6, 8)]);
    // Bob and Cyd, two of the four members, are past round 6, so that round can no longer reach a quorum.
    expect(core.next(sign)).toEqual([vote('ann', 'prepare', 8, 1)]);
    const alone = ann(linearChain(1));
    alone.next(sign);
    alone.addVotes([vote('bob', 'prepare', 4_000_000_000, 1)]);
    expect(alone.next(sign, OVERDUE)).toEqual([]);
    alone.assumeLostVotes();
    expect(alone.record.forgotten).toBe(2);
  });

  it('agrees with another member after 3,000 failed rounds, also across a restart', () => {
    const [annChain, bobChain] = [linearChain(1), linearChain(0)];
    bobChain.add(2, 0);
    let cores = [ann(annChain), ann(bobChain, { self: 'bob' })];
    const playRound = (): void => {
      let votes = cores.flatMap((core) => [...core.next(sign, OVERDUE), ...core.view]);
      while (votes.length > 0) {
        for (const core of cores) core.addVotes(votes);
        votes = cores.flatMap((core) => core.next(sign));
      }
    };
    for (let round = 0; round < 3_000; round++) playRound();
    expect(cores.map(({ record }) => record.own[0]!.round)).toEqual([3_000, 3_000]);
    bobChain.add(1, 0);
    cores = [ann(annChain, { record: cores[0]!.record }), ann(bobChain, { self: 'bob', record: cores[1]!.record })];
    playRound();
    playRound();
    expect(cores.map(({ final }) => final.hash)).toEqual([fakeHash(1), fakeHash(1)]);
  });

  it('discards undone votes and the certificates that depended on them', () => {
    const core = ann(linearChain(1));
    core.addVotes([vote('bob', 'prepare', 1, 1), vote('bob', 'commit', 1, 1)]);
    const [record, view] = [core.record, core.view];
    const undo = core.savepoint();
    const votes = core.next(sign);
    expect(core.final.hash).toBe(fakeHash(1));
    undo();
    expect([core.record, core.view]).toEqual([record, view]);
    expect(core.next(sign)).toEqual(votes);
  });

  it('joins the block that others have prepared, if that is on its own chain', () => {
    const chain = linearChain(3);
    const core = ann(chain);
    core.addVotes([vote('bob', 'prepare', 1, 2)]);
    expect(core.next(sign)[0]).toEqual(vote('ann', 'prepare', 1, 2));
    chain.add(11, 0);
    expect(ann(chain).next(sign)).toEqual([vote('ann', 'prepare', 1, 11)]);
    const elsewhere = ann(chain);
    elsewhere.addVotes([vote('bob', 'prepare', 1, 2)]);
    expect(elsewhere.next(sign)).toEqual([vote('ann', 'prepare', 1, 11)]);
  });

  it('casts no second vote in the same round after a restart', () => {
    const chain = linearChain(1);
    const before = ann(chain);
    before.next(sign);
    chain.add(2, 0);
    const after = ann(chain, { record: before.record });
    expect(after.next(sign)).toEqual([]);
    after.addVotes([vote('bob', 'prepare', 1, 2)]);
    expect(after.next(sign, OVERDUE)).toEqual([vote('ann', 'prepare', 2, 2)]);
  });

  it('skips the rounds in which it may have voted, when it has lost its record', () => {
    const core = ann(linearChain(2));
    core.addVotes([vote('bob', 'prepare', 5, 1), vote('cyd', 'prepare', 5, 1)]);
    core.assumeLostVotes();
    expect(core.next(sign)).toEqual([vote('ann', 'prepare', 7, 2, 5)]);
  });

  it('honours its own commit that others relay after it has lost its record and the certificate', () => {
    const chain = linearChain(1);
    const core = ann(chain);
    core.addVotes([vote('ann', 'commit', 5, 1)]);
    core.assumeLostVotes();
    expect(core.next(sign)).toEqual([vote('ann', 'prepare', 7, 1, 5)]);
    expect(core.evidence.size).toBe(0);
    chain.add(11, 0);
    const elsewhere = ann(chain);
    elsewhere.addVotes([vote('ann', 'commit', 5, 1)]);
    elsewhere.assumeLostVotes();
    expect(elsewhere.next(sign)).toEqual([]);
  });

  it('keeps skipping the same rounds after a restart, although it no longer knows the votes in them', () => {
    const before = ann(linearChain(1));
    before.addVotes([vote('bob', 'prepare', 5, 1)]);
    before.assumeLostVotes();
    const after = ann(linearChain(1), { record: before.record });
    after.assumeLostVotes();
    expect(after.record.forgotten).toBe(6);
  });

  it("reports the others' highest round, without its own and implausible ones", () => {
    const core = ann(linearChain(1));
    core.addVotes([
      vote('ann', 'prepare', 9, 1),
      vote('bob', 'prepare', 4_000_000_000, 1),
      vote('cyd', 'prepare', 5, 1),
    ]);
    expect(core.othersRound).toBe(5);
  });

  it('joins no prepare for an ancestor of the block that it committed to before it lost its record', () => {
    const core = ann(linearChain(3), { lists: [[...THREE, 'dee']] });
    core.addVotes([vote('ann', 'commit', 1, 2)]);
    core.assumeLostVotes();
    core.addVotes([vote('cyd', 'prepare', 3, 1)]);
    expect(core.next(sign)).toEqual([vote('ann', 'prepare', 3, 3, 1)]);
  });

  it('steps back no further than the block that it committed to before it lost its record', () => {
    const core = ann(linearChain(40));
    core.addVotes([vote('ann', 'commit', 1, 39)]);
    core.assumeLostVotes();
    core.next(sign);
    core.addVotes([vote('bob', 'prepare', 3, 38)]);
    expect(core.next(sign, OVERDUE)).toEqual([vote('ann', 'prepare', 4, 40, 1)]);
  });

  it('votes only while it is on the list', () => {
    expect(ann(linearChain(1), { lists: [['bob', 'cyd', 'dee'], THREE] }).next(sign)).toEqual([]);
  });
});

describe('evidence of equivocation', () => {
  it.each<[string, Vote, Vote, boolean]>([
    ['finds two blocks prepared in one round', vote('bob', 'prepare', 3, 1), vote('bob', 'prepare', 3, 2), true],
    ['finds two blocks committed in one round', vote('bob', 'commit', 3, 1), vote('bob', 'commit', 3, 2), true],
    [
      'finds a later prepare that ignores the commit',
      vote('bob', 'commit', 3, 1),
      vote('bob', 'prepare', 5, 2, 2),
      true,
    ],
    ['allows the same vote twice', vote('bob', 'prepare', 3, 1), vote('bob', 'prepare', 3, 1), false],
    [
      'allows a later prepare that names the certificate',
      vote('bob', 'commit', 3, 1),
      vote('bob', 'prepare', 5, 2, 3),
      false,
    ],
    ['allows a commit in a later round', vote('bob', 'prepare', 3, 1), vote('bob', 'commit', 4, 2), false],
    ['allows different votes from two members', vote('bob', 'prepare', 3, 1), vote('cyd', 'prepare', 3, 2), false],
  ])('%s', (_, one, other, isProof) => {
    expect([provesEquivocation(one, other), provesEquivocation(other, one)]).toEqual([isProof, isProof]);
    const core = ann(linearChain(2));
    core.addVotes([one]);
    core.addVotes([other]);
    expect([...core.evidence.keys()]).toEqual(isProof ? ['bob'] : []);
  });
});

describe('the last round', () => {
  const lastPrepares = ['bob', 'cyd'].map((member) => vote(member, 'prepare', MAX_ROUND, 1));

  it('gets a commit, but no round follows it', () => {
    const core = ann(linearChain(2));
    core.addVotes(lastPrepares);
    expect(core.next(sign, OVERDUE)).toEqual([vote('ann', 'commit', MAX_ROUND, 1)]);
  });

  it('is the highest that a member with a lost record skips', () => {
    const core = ann(linearChain(2));
    core.addVotes(lastPrepares);
    core.assumeLostVotes();
    expect([core.record.forgotten, core.next(sign, OVERDUE)]).toEqual([MAX_ROUND, []]);
  });
});
