import { describe, expect, it } from 'vitest';
import { genesisNode } from '../../../../../test/support/chain-builders.js';
import { planOf, standingAt, type GivenFacts } from '../../../../../test/support/plans.js';
import type { MiningTurn, Plan } from './plan.js';

type Row = [string, GivenFacts, Partial<Plan>];

const lacksBlock = { standing: { ...standingAt(genesisNode()), missingBlock: 'certified' } };
const lacksFinalBlock = { standing: { ...lacksBlock.standing, missingFinalBlock: 'final' } };
const corpVotedIn = (round: number): GivenFacts => ({ voteRounds: new Map([['corp', round]]) });
const corpReports = (finalHeight: number, lastVoteRound: number): GivenFacts => ({
  reports: [{ name: 'corp', finalHeight, lastVoteRound }],
});
const takesOver = (afterMs: number, hasLiveMiner = true): { miningTurn: MiningTurn } => ({
  miningTurn: { name: 'takeover', afterMs, hasLiveMiner },
});

describe('with a proposer, a node', () => {
  it.each<Row>([
    ['sends entries to the proposer', {}, { proposer: 'acme', entriesGoTo: 'the proposer' }],
    ['leaves the mining to the proposer', {}, { miningTurn: { name: 'standby' } }],
    ['follows a new proposer', { proposer: 'corp' }, { proposer: 'corp', entriesGoTo: 'the proposer' }],
    ['keeps entries once it is the proposer', { proposer: 'bolt' }, { entriesGoTo: 'nobody' }],
    ['does not mine as the proposer until it needs a block', { proposer: 'bolt' }, { miningTurn: { name: 'standby' } }],
    [
      'mines the block that it needs on the certified one',
      { proposer: 'bolt', needsOwnBlock: true },
      { miningTurn: { name: 'lead' }, minesOn: 'the certified block' },
    ],
    [
      'sends entries to all if the proposer is dead or does not mine',
      { miners: ['bolt'] },
      { entriesGoTo: 'all peers' },
    ],
    ['sends entries to all if the proposer is unknown', { proposer: undefined }, { entriesGoTo: 'all peers' }],
    [
      'sends entries to all while it lags, even if it was the proposer',
      { proposer: 'bolt', finalBlockWaitMs: 1_001 },
      { entriesGoTo: 'all peers' },
    ],
    ['mines its own entries if no member mines', { miners: [] }, { miningTurn: { name: 'alone' } }],
    ['wants the proposals, without a sync', { proposals: ['next'] }, { proposals: ['next'], sync: 'never' }],
    ['rations other blocks', { vouchedHeight: 7 }, { otherBlocks: { name: 'rationed', syncHeight: 7 } }],
    ['relays a block only where its sender has no link', {}, { blocksGoTo: 'unlinked peers' }],
    ['expects an open round to end soon', corpVotedIn(6), { hasGap: true }],
  ])('%s', (_, given, expected) => {
    expect(planOf(given)).toMatchObject(expected);
  });
});

describe('by chain work, a node', () => {
  it.each<Row>([
    ['knows no proposer', { proposals: ['next'] }, { proposer: undefined, proposals: [] }],
    ['sends entries and blocks to all', {}, { entriesGoTo: 'all peers', blocksGoTo: 'all peers' }],
    ['relays old blocks sparingly while it lags', { finalBlockWaitMs: 1_001 }, { blocksGoTo: 'unlinked peers' }],
    ['syncs and stores any branch', {}, { sync: 'by work', otherBlocks: { name: 'all' } }],
    ['leaves an open round to its timeout', corpVotedIn(6), { hasGap: false }],
    ['mines at once as the first member', { self: 'acme' }, takesOver(0)],
    ['mines a turn later as the second', {}, takesOver(1_000)],
    ['moves up when the first is gone', { miners: ['bolt', 'corp'] }, takesOver(0)],
    ['mines after all members if it is none', { self: undefined, miners: ['acme'] }, takesOver(3_000)],
    ['knows when no live member mines', { miners: [] }, takesOver(3_000, false)],
    ['keeps the uncertified branch short', {}, { minesOn: 'a short branch' }],
    ['lets the votes catch up during a warm-up', { ruleState: 'warming-up' }, { minesOn: 'the certified block' }],
    ['mines without a limit until the list is in the log', { ruleState: 'version-zero' }, { minesOn: 'any branch' }],
    ['mines without a limit when the rounds need a new list', { roundSupply: 'reserved' }, { minesOn: 'any branch' }],
  ])('%s', (_, given, expected) => {
    expect(planOf({ ...given, isOn: false })).toMatchObject(expected);
  });
});

describe.each([true, false])('whether or not the rule is on (%s), a node', (isOn) => {
  it.each<Row>([
    ['has no gap while all agree', corpReports(0, 5), { hasGap: false }],
    ['syncs for a certified block that it lacks', lacksBlock, { sync: 'for the missing block', hasGap: true }],
    ['has a gap if a member reports a higher final block', corpReports(1, 5), { hasGap: true }],
    ['has a gap if a member reports a vote that has not arrived', corpReports(0, 6), { hasGap: true }],
    ['does not miss a vote from a final round', { ...corpReports(0, 5), ...corpVotedIn(4) }, { hasGap: false }],
    ['does not mine while it lacks a final block', lacksFinalBlock, { minesOn: 'no block' }],
    ['does not lag while a final block is less than a timeout late', { finalBlockWaitMs: 999 }, { lagBytes: 0 }],
    ['shares more the longer it waits beyond that', { finalBlockWaitMs: 3_000 }, { lagBytes: 256_000 }],
    ['shares a limited amount, however long it lags', { finalBlockWaitMs: 1_000_000 }, { lagBytes: 512 * 1024 }],
    [
      'does not lag because of a reported height',
      { ...corpReports(1_000, 1_000), vouchedHeight: 1_000 },
      { lagBytes: 0, minesOn: isOn ? 'the certified block' : 'a short branch' },
    ],
    ['uses the measured size and timeout', { blockBytes: 9, timeoutMs: 8 }, { blockBytes: 9, timeoutMs: 8 }],
  ])('%s', (_, given, expected) => {
    expect(planOf({ ...given, isOn })).toMatchObject(expected);
  });
});
