import { expect, it } from 'vitest';
import { GENESIS, versionsOf, member, successorOf } from '../../../../test/support/member-versions.js';
import { acceptedBy, approvalText, pendingChanges, readApproval, approvalsAfter, type Approval } from './approvals.js';
import { proposalText, versionZero, type ListVersions, type Proposal } from './version.js';

const OLD = ['acme', 'bolt', 'corp'];
const VERSIONS = versionsOf([[...OLD, 'gone'], OLD]);
const ADD = successorOf(VERSIONS, [...OLD, 'dora']);
const KEEP = successorOf(VERSIONS, OLD);

function by(labels: readonly string[], proposal: Proposal, serial = 1): Approval[] {
  return labels.map((label) => ({ key: member(label).key, proposal, text: proposalText(proposal), serial }));
}

function isAccepted(blocks: readonly Approval[][], versions = VERSIONS): boolean {
  const current = blocks.reduce<readonly Approval[]>((before, added) => approvalsAfter(versions, before, added), []);
  return acceptedBy(versions, current) !== undefined;
}

it('reads only exact approvals', () => {
  const text = approvalText(ADD, 7);
  expect(readApproval('key', text)).toMatchObject({ serial: 7, text: proposalText(ADD) });
  for (const other of ['', proposalText(ADD), approvalText(ADD, 0), text.trimEnd(), ` ${text}`, `${text}serial 8\n`]) {
    expect(readApproval('key', other)).toBeUndefined();
  }
});

it('needs a quorum of both lists and every new key', () => {
  expect(isAccepted([by(['dora', 'acme', 'bolt'], ADD)])).toBe(true);
  expect(isAccepted([by(OLD, ADD)])).toBe(false);
  expect(isAccepted([by(['acme'], successorOf(VERSIONS, ['acme']))])).toBe(false);
  const shrink = successorOf(VERSIONS, ['acme', 'bolt']);
  expect(isAccepted([by(['acme', 'corp'], shrink)])).toBe(false);
  expect(isAccepted([by(['acme', 'bolt'], shrink)])).toBe(true);
});

it('needs every member for version 1', () => {
  const zero: ListVersions = [versionZero(GENESIS, OLD.map(member))];
  expect(isAccepted([by(['acme', 'bolt'], successorOf(zero, OLD))], zero)).toBe(false);
  expect(isAccepted([by(OLD, successorOf(zero, OLD))], zero)).toBe(true);
});

it('reports whose approval is missing', () => {
  expect(pendingChanges(VERSIONS, by(['acme', 'bolt'], ADD))).toMatchObject([
    { notApproved: [member('corp'), member('dora')], required: [member('dora')], isAccepted: false },
  ]);
});

it('lets a member withdraw, and ignores a replay of its earlier approval', () => {
  const blocks = [by(['acme', 'bolt'], ADD), by(['acme'], KEEP, 2), by(['acme', 'dora'], ADD)];
  expect(isAccepted(blocks)).toBe(false);
  expect(isAccepted([...blocks, by(['acme'], ADD, 3)])).toBe(true);
});

it.each([
  ['the list in force', KEEP],
  ['a successor of another version', { ...ADD, after: GENESIS }],
  ['a skipped number', { ...ADD, number: 9 }],
  ['a retired key', successorOf(VERSIONS, [...OLD, 'gone'])],
  ['a renamed key', successorOf(VERSIONS, ['acme', 'bolt', 'dora:corp'])],
  ['a stolen key that votes', { ...ADD, stolen: [member('acme').key] }],
  ['a past list', { ...ADD, past: [[member('dora')]] }],
  ['a recovery', { ...ADD, recovery: { block: GENESIS, droppedChild: undefined } }],
])('never accepts %s', (_, proposal) => {
  expect(isAccepted([by([...OLD, 'dora', 'gone'], proposal)])).toBe(false);
});

it('discards a flood of approvals from unknown keys, even if they name themselves', () => {
  const flood = Array.from({ length: 2_000 }, (_, at): Approval => {
    const key = at.toString(16).padStart(64, '0');
    const proposal = { ...ADD, members: [{ name: 'eve', key }] };
    return { key, proposal, text: proposalText(proposal), serial: 1 };
  });
  const current = by(['acme', 'dora'], ADD);
  expect(approvalsAfter(VERSIONS, current, flood)).toEqual(current);
  expect(approvalsAfter(VERSIONS, current, by(['acme'], KEEP, 2))).toHaveLength(1);
});
