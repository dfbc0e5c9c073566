import { sign } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { encodeDataTransaction } from '../../src/consensus/data-transaction.js';
import { checkpointText, cosign } from '../../src/log/consensus/proofs/log/checkpoint.js';
import { writeTlogProof } from '../../src/log/consensus/proofs/log/tlog-proof.js';
import { publicKeyLine } from '../../src/consensus/ssh-signature.js';
import { testKey } from '../support/signing.js';
import { findViolations, idOf, type Violations } from './checks.js';
import {
  emptyRecording,
  type Acknowledgement,
  type Attempt,
  type Block,
  type EndState,
  type FinalClaim,
  type Overload,
  type Recording,
} from './recording.js';
import { prefixRoots } from './merkle-root.js';

const MEMBERS = ['acme', 'bolt', 'corp'];
const MEMBER_LIST = MEMBERS.map((name) => `${name} ${publicKeyLine(testKey(name).publicKey)}\n`).join('');
const APPROVAL = 'minichain members: version 2';
const OTHER_HASH = 'f'.repeat(64);

const entryLeaf = (data: string): Buffer => Buffer.from(encodeDataTransaction(data, 0, Buffer.of(1)).bytes);
const entryId = (data: string): string => idOf(entryLeaf(data));
const header = (height: number): Buffer => Buffer.alloc(80, height);
const blockLeaf = (height: number): Buffer => Buffer.concat([Buffer.from('coinbase'), header(height)]);

/** Builds a chain of the genesis block and one block per entry. */
function chainOf(...entries: readonly string[]): { blocks: Block[]; leaves: Buffer[] } {
  const contents = [[], ...entries.map((data) => [data])];
  return {
    blocks: contents.map((texts, height) => ({
      height,
      hash: idOf(header(height)),
      entries: texts.map((data) => ({ id: entryId(data), data })),
    })),
    leaves: contents.flatMap((texts, height) => [...texts.map(entryLeaf), blockLeaf(height)]),
  };
}

function checkpointOf(leaves: readonly Buffer[], signers = ['acme', 'bolt']): string {
  const network = { name: 'test', genesis: idOf(header(0)) };
  const text = checkpointText(network, leaves.length, prefixRoots(leaves)(leaves.length));
  const signatures = signers.map((name) => {
    const { publicKey, privateKey } = testKey(name);
    return cosign(text, name, { publicKey, sign: (message) => sign(null, message, privateKey) }, 1_800_000_000);
  });
  return `${text}\n${signatures.join('')}`;
}

/** Returns a proof of `data` in the log of a chain that has only this entry. */
function proofOf(data: string, signers?: string[]): string {
  const path = [blockLeaf(0), blockLeaf(1)].map((leaf) => prefixRoots([leaf])(1));
  return writeTlogProof(entryLeaf(data), 1, path, checkpointOf(chainOf(data).leaves, signers));
}

function endStateOf(node: string, ...entries: readonly string[]): EndState {
  const { blocks, leaves } = chainOf(...entries);
  return {
    node,
    blocks,
    leaves,
    finalHeight: entries.length,
    checkpoint: checkpointOf(leaves),
    memberList: MEMBER_LIST,
  };
}

function claim(node: string, source: 'status' | 'event' | 'block', height: number): FinalClaim {
  return { node, source, height, hash: idOf(header(height)) };
}

function ackOf(data: string, postedBefore: number, change: Partial<Acknowledgement> = {}): Acknowledgement {
  return { node: 'acme', id: entryId(data), data, postedBefore, ...change };
}

function attemptOf(texts: string | string[], change: Partial<Attempt> = {}): Attempt {
  return { node: 'acme', texts: [texts].flat(), firstProcess: 1, lastProcess: 1, ...change };
}

const OVERLOAD: Overload = {
  node: 'acme',
  retryAfters: ['10'],
  postedBefore: 1,
  finalsAtEnd: 2,
};

/** Entries "a" and "b" are final on all nodes. The post of "unanswered" failed, and that entry was never stored. */
function correctRecording(): Recording {
  return {
    ...emptyRecording(),
    memberList: MEMBER_LIST,
    posted: ['a', 'b', 'unanswered'],
    attempts: [attemptOf('a'), attemptOf('b'), attemptOf('unanswered')],
    acknowledged: [ackOf('a', 1), ackOf('b', 2)],
    finals: [
      { ...claim('acme', 'block', 1), source: 'entry', id: entryId('a') },
      claim('acme', 'status', 2),
      // None of these is a regression: a late event, an old block, and another node that lags.
      claim('acme', 'event', 1),
      claim('acme', 'block', 0),
      claim('bolt', 'status', 1),
    ],
    checkpoints: [{ node: 'acme', note: checkpointOf(chainOf('a').leaves) }],
    proofs: [{ node: 'bolt', id: entryId('a'), text: proofOf('a') }],
    outages: [{ cause: 'all links were cut', postedBefore: 1, finalsAtEnd: 1 }],
    overloads: [OVERLOAD],
    endStates: MEMBERS.map((node) => endStateOf(node, 'a', 'b')),
  };
}

const addCheckpoint = (note: string) => (recording: Recording) => recording.checkpoints.push({ node: 'corp', note });
const addProof = (data: string, text: string) => (recording: Recording) =>
  recording.proofs.push({ node: 'corp', id: entryId(data), text });
const addOverload = (change: Partial<Overload>) => (recording: Recording) =>
  recording.overloads.push({ ...OVERLOAD, ...change });
const changeEndState = (change: Partial<EndState>) => (recording: Recording) =>
  recording.endStates.splice(2, 1, { ...endStateOf('corp', 'a', 'b'), ...change });

type Case = [title: string, check: keyof Violations, message: string, tamper: (recording: Recording) => unknown];

const CASES: Case[] = [
  [
    'a lost entry',
    'lostEntries',
    'bolt acknowledged "unanswered"',
    ({ acknowledged }) => acknowledged.push(ackOf('unanswered', 3, { node: 'bolt' })),
  ],
  ['a duplicate', 'duplicatedEntries', '"a" more than once', changeEndState(endStateOf('corp', 'a', 'b', 'a'))],
  ['an invented entry', 'inventedEntries', '"c", which nobody', changeEndState(endStateOf('corp', 'a', 'b', 'c'))],
  [
    'an approval without a signature',
    'inventedEntries',
    APPROVAL,
    changeEndState(endStateOf('corp', 'a', 'b', APPROVAL)),
  ],
  [
    'two nodes with different final blocks',
    'conflictingFinalBlocks',
    `at height 2, acme called ${idOf(header(2))} final and corp called ${OTHER_HASH}`,
    ({ finals }) => finals.push({ ...claim('corp', 'event', 2), hash: OTHER_HASH }),
  ],
  [
    'a final block that all nodes replaced later',
    'conflictingFinalBlocks',
    'at height 2',
    ({ finals }) => finals.splice(0, Infinity, { ...claim('acme', 'status', 2), hash: OTHER_HASH }),
  ],
  [
    'a final entry that moved to another block',
    'misplacedFinalEntries',
    'final in block 1',
    ({ finals }) => finals.push({ ...claim('corp', 'block', 1), source: 'entry', id: entryId('b') }),
  ],
  [
    'a status below an earlier event',
    'finalHeightRegressions',
    'corp went back from 2 to 1',
    ({ finals }) => finals.push(claim('corp', 'event', 2), claim('corp', 'status', 1)),
  ],
  [
    'events that go back',
    'finalHeightRegressions',
    'events of corp went back',
    ({ finals }) => finals.push(claim('corp', 'event', 2), claim('corp', 'event', 1)),
  ],
  [
    'a final block that is gone at the end',
    'finalHeightRegressions',
    'corp went back from 3 to 2',
    ({ finals }) => finals.push(claim('corp', 'status', 3)),
  ],
  [
    'finality during an outage',
    'finalityWithoutQuorum',
    'block 2 final while two disks were full',
    ({ outages }) => outages.push({ cause: 'two disks were full', postedBefore: 1, finalsAtEnd: 2 }),
  ],
  ['a flood without a refusal', 'mishandledOverloads', 'never refused', addOverload({ retryAfters: [] })],
  ['a bare 503', 'mishandledOverloads', 'without a valid Retry-After', addOverload({ retryAfters: ['10', null] })],
  ['finality only after an overload', 'mishandledOverloads', 'nothing new', addOverload({ finalsAtEnd: 1 })],
  ['a wrong leaf', 'logsThatDifferFromTheChain', 'leaf 3', changeEndState({ leaves: chainOf('a', 'c').leaves })],
  ['a short log', 'logsThatDifferFromTheChain', 'has 3 leaves', changeEndState({ leaves: chainOf('a').leaves })],
  ['a checkpoint of a fork', 'invalidCheckpoints', 'not a prefix', addCheckpoint(checkpointOf(chainOf('b').leaves))],
  [
    'a checkpoint beyond the final log',
    'invalidCheckpoints',
    'not a prefix',
    addCheckpoint(checkpointOf(chainOf('a', 'b', 'c').leaves)),
  ],
  [
    'a checkpoint that one member signed twice',
    'invalidCheckpoints',
    'too few',
    addCheckpoint(checkpointOf(chainOf('a').leaves, ['acme', 'acme'])),
  ],
  ['a proof without a quorum', 'invalidProofs', 'too few', addProof('a', proofOf('a', ['acme', 'outsider']))],
  ['a proof of another entry', 'invalidProofs', 'it proves entry', addProof('b', proofOf('a'))],
  ['a well-signed proof from a fork', 'invalidProofs', 'not a prefix', addProof('b', proofOf('b'))],
  ['another export', 'differingExports', 'corp exports', changeEndState({ memberList: '' })],
  ['an alarm', 'alarms', 'bolt lied', ({ alarms }) => alarms.push({ node: 'acme', text: 'bolt lied' })],
  ['a run that timed out', 'stalls', 'timed out', ({ errors }) => errors.push('timed out')],
  ['a run without end states', 'stalls', 'no node reported', ({ endStates }) => endStates.splice(0)],
  ['a node that stays behind', 'stalls', 'corp ends on a different tip', changeEndState(endStateOf('corp', 'a'))],
  ['a tip that is not final', 'stalls', 'tip of corp is not final', changeEndState({ finalHeight: 1 })],
  ['an unsigned log', 'stalls', 'corp has no checkpoint', changeEndState({ checkpoint: undefined })],
];

describe('the finality checks', () => {
  it('accept a correct recording', () => {
    expect(findViolations(correctRecording())).toEqual({});
  });

  it.each(CASES)('detect %s', (_title, check, message, tamper) => {
    const recording = correctRecording();
    tamper(recording);
    expect(findViolations(recording)[check]).toContainEqual(expect.stringContaining(message));
  });
});

/** The entries were first sent in the order a, b, c. */
function violationsOf(attempts: Attempt[], acknowledged: Acknowledgement[], end: EndState): Violations {
  const recording = { ...emptyRecording(), memberList: MEMBER_LIST, posted: ['a', 'b', 'c'] };
  return findViolations({ ...recording, attempts, acknowledged, endStates: [end] });
}

const logOf = (...entries: readonly string[]): EndState => endStateOf('corp', ...entries);
const TO_BOLT = { node: 'bolt' };
const AFTER_KILL = { firstProcess: 2, lastProcess: 2 };

describe('the checks of lists', () => {
  const list = attemptOf(['a', 'b', 'c']);
  const partOf = (count: number): unknown[] => [expect.stringContaining(`has ${count} of the 3 entries`)];

  it.each([[['a']], [['a', 'b']], [['a', 'c']], [['c']]])(
    'detect that only %j of an unanswered list is final',
    (log) => {
      expect(violationsOf([list], [], logOf(...log))).toEqual({ partialLists: partOf(log.length) });
    },
  );

  it('detect a part of an acknowledged list', () => {
    const acknowledged = list.texts.map((text) => ackOf(text, 3));
    expect(violationsOf([list], acknowledged, logOf('a')).partialLists).toEqual(partOf(1));
  });

  it('detect a part of a list that went to two nodes', () => {
    expect(violationsOf([list, { ...list, ...TO_BOLT }], [], logOf('a'))).toEqual({ partialLists: partOf(1) });
  });

  it('do not count entries above the final block', () => {
    expect(violationsOf([list], [], { ...logOf('a', 'b', 'c'), finalHeight: 2 }).partialLists).toEqual(partOf(2));
  });

  it('detect a reordered list, even behind an overlapping post', () => {
    expect(violationsOf([attemptOf(['a', 'b']), attemptOf('c')], [], logOf('c', 'b', 'a'))).toEqual({
      reorderedLists: [expect.stringContaining('begins with "a"')],
    });
  });

  it.each<[string, Attempt[], string[]]>([
    ['is final', [list], ['a', 'b', 'c']],
    ['is missing', [list], []],
    ['has another entry in between', [attemptOf(['a', 'b']), attemptOf('c', TO_BOLT)], ['a', 'c', 'b']],
    ['went to two nodes and is reordered', [list, { ...list, ...TO_BOLT }], ['b', 'a', 'c']],
  ])('accept an unanswered list that %s', (_title, attempts, log) => {
    expect(violationsOf(attempts, [], logOf(...log))).toEqual({});
  });
});

describe('the check of order', () => {
  type History = [title: string, attempts: Attempt[], acknowledged: Acknowledgement[]];
  const [a, b, c] = [attemptOf('a'), attemptOf('b'), attemptOf('c')];
  const bAfterKill = attemptOf('b', AFTER_KILL);
  const reversed = logOf('b', 'a');
  const afterAcknowledgement = (first: string, second: string): unknown[] => [
    expect.stringContaining(`acme acknowledged "${first}" before it was sent "${second}"`),
  ];
  const acrossKill = (first: string, second: string): unknown[] => [
    expect.stringContaining(`acme accepted "${first}" before a kill and "${second}" after it`),
  ];

  it('detects entries that are reversed across blocks or within one', () => {
    const acknowledged = [ackOf('a', 1), ackOf('b', 2)];
    const entries = reversed.blocks.flatMap((block) => block.entries);
    const blocks = reversed.blocks.map((block) => ({ ...block, entries: block.height === 1 ? entries : [] }));
    for (const end of [reversed, { ...reversed, blocks }]) {
      expect(violationsOf([a, b], acknowledged, end).reorderedEntries).toEqual(afterAcknowledgement('a', 'b'));
    }
  });

  it.each<History>([
    ['an entry that overlaps both', [a, b, c], [ackOf('a', 2), ackOf('b', 3), ackOf('c', 3)]],
    [
      'an entry of another node',
      [a, attemptOf('b', TO_BOLT), c],
      [ackOf('a', 1), ackOf('b', 2, TO_BOLT), ackOf('c', 3)],
    ],
  ])('detects a reversal with %s in between', (_title, attempts, acknowledged) => {
    expect(violationsOf(attempts, acknowledged, logOf('c', 'b', 'a'))).toEqual({
      reorderedEntries: afterAcknowledgement('a', 'c'),
    });
  });

  it('detects an unanswered entry that overtakes an acknowledged one', () => {
    expect(violationsOf([a, b], [ackOf('a', 1)], reversed)).toEqual({
      reorderedEntries: afterAcknowledgement('a', 'b'),
    });
  });

  it.each<History>([
    ['an acknowledged entry', [a, bAfterKill], [ackOf('b', 2)]],
    ['another unanswered entry', [a, bAfterKill], []],
    ['an entry that was sent while the node was down', [a, attemptOf('b', { firstProcess: 2 }), bAfterKill], []],
  ])('detects an unanswered entry from before a kill behind %s from after it', (_title, attempts, acknowledged) => {
    expect(violationsOf(attempts, acknowledged, reversed)).toEqual({ reorderedEntries: acrossKill('a', 'b') });
  });

  it('detects the rest of an unanswered list behind an entry from after a kill', () => {
    const attempts = [attemptOf(['a', 'b']), attemptOf('c', AFTER_KILL)];
    expect(violationsOf(attempts, [ackOf('c', 3)], logOf('a', 'c', 'b'))).toEqual({
      reorderedEntries: acrossKill('b', 'c'),
    });
  });

  it.each([[['a', 'b']], [['b']]])('accepts the log %j if a kill left the first post unanswered', (log) => {
    expect(violationsOf([a, bAfterKill], [ackOf('b', 2)], logOf(...log))).toEqual({});
  });

  it.each<History>([
    ['the posts overlapped', [a, b], [ackOf('a', 2), ackOf('b', 2)]],
    ['they went to different nodes', [a, attemptOf('b', TO_BOLT)], [ackOf('a', 1), ackOf('b', 2, TO_BOLT)]],
    ['the first also went to another node', [attemptOf('a', TO_BOLT), a, b], [ackOf('a', 1), ackOf('b', 2)]],
    ['the second also went to another node', [a, attemptOf('b', TO_BOLT), b], [ackOf('a', 1), ackOf('b', 2)]],
    ['the first timed out on a process that lived on', [a, b], [ackOf('b', 2)]],
    ['both were sent after the same kill', [attemptOf('a', AFTER_KILL), bAfterKill], [ackOf('b', 2)]],
    ['the first was still open at the restart', [attemptOf('a', { lastProcess: 2 }), bAfterKill], [ackOf('b', 2)]],
    ['the first was repeated after the kill', [a, bAfterKill, attemptOf('a', AFTER_KILL)], [ackOf('b', 2)]],
    ['the first went to another node after the kill', [a, bAfterKill, attemptOf('a', TO_BOLT)], [ackOf('b', 2)]],
    ['the second was first sent before the kill', [a, b, bAfterKill], [ackOf('b', 2)]],
    ['the second went to another node, which was killed', [a, { ...bAfterKill, ...TO_BOLT }], [ackOf('b', 2, TO_BOLT)]],
  ])('allows any order if %s', (_title, attempts, acknowledged) => {
    expect(violationsOf(attempts, acknowledged, reversed)).toEqual({});
  });
});
