import { count, duration, plural, printable, shortHash, table, wrapped } from '../../cli/kit/output/format.js';
import type { BlockPath, Copy, PathBlock, PathNode } from '../messages/block-path.js';

const NAME_CELLS = 20;
const UNKNOWN = '?';
const FORMS = { whole: [], compact: ['compact'], fetched: ['fetched'] } as const;
const STATES = {
  mined: ['mined it'],
  received: [],
  untraced: ['source unknown'],
  rejected: ['refused it'],
  unseen: ['not known to have it'],
} as const;
const RECORDS = { read: [], missing: ['record missing'], outside: ['outside the lab'] } as const;
const OUTCOMES = {
  first: 'delivered it',
  needless: 'needless',
  orphan: 'too early',
  rejected: 'refused',
  unconfirmed: 'unconfirmed',
} satisfies Record<Copy['outcome'], string>;

export interface NamedBlock extends PathBlock {
  readonly hash: string;
}

interface Line {
  readonly node: PathNode;
  /** The tree's drawing, left of the node's name. */
  readonly drawing: string;
}

/** What is not known is null, so that every field is always there. */
export function pathJsonOf(block: NamedBlock, path: BlockPath): string {
  return `${JSON.stringify({ block, ...path }, (_name, value: unknown) => value ?? null)}\n`;
}

export function pathTextOf(block: NamedBlock, path: BlockPath, width: number): string {
  const paragraph = (text: string): string => wrapped(text, width);
  const title = paragraph(`Block ${count(block.height)} (${shortHash(block.hash)}), mined by ${nameOf(block.miner)}`);
  if (path.copies.length === 0) {
    return `${title}${paragraph('No node has a record of a copy. Either the block has not left its miner, or the nodes have forgotten it: they keep only the recent messages since their start.')}`;
  }
  const rows = [['node', 'hops', 'after', 'from', 'copies', 'note'], ...linesOf(path).map((line) => rowOf(line, path))];
  const tree = table(rows, { width, cuts: { from: 'end' }, drops: ['from'] });
  return [title, tree, [...summaryOf(path), ...gapsOf(path)].map(paragraph).join('')].join('\n');
}

/** The miner's tree comes first, then those whose source is unknown, and last the nodes without the block. */
function linesOf({ nodes }: BlockPath): Line[] {
  // Only a branching indents, so that a line of twenty nodes is no wider than a line of two.
  const branch = (node: PathNode, lead: string, indent: string): Line[] => {
    const children = nodes.filter(({ first }) => first?.from === node.nodeId);
    const below = children.flatMap((child, index) => {
      if (children.length === 1) return branch(child, indent, indent);
      const isLast = index === children.length - 1;
      return branch(child, indent + (isLast ? '└─' : '├─'), indent + (isLast ? '  ' : '│ '));
    });
    return [{ node, drawing: lead + signOf(node) }, ...below];
  };
  const order: readonly PathNode['state'][] = ['mined', 'untraced', 'rejected', 'unseen'];
  return order.flatMap((state) => nodes.filter((node) => node.state === state)).flatMap((root) => branch(root, '', ''));
}

/** A tree's root has its own sign, or it would read as the next hop of the line above. */
function signOf({ state }: PathNode): string {
  if (state === 'received') return '●';
  return state === 'mined' || state === 'untraced' ? '◆' : '○';
}

function rowOf({ node, drawing }: Line, { copies }: BlockPath): (string | number)[] {
  const { nodeId, state, record, first, hops } = node;
  const unknown = state === 'received' || state === 'untraced' ? UNKNOWN : '';
  return [
    `${drawing} ${nameOf(nodeId)}`,
    hops ?? unknown,
    first?.receivedMs === undefined ? unknown : duration(first.receivedMs),
    first === undefined ? unknown : nameOf(first.from),
    copies.filter(({ to }) => to === nodeId).length,
    [...STATES[state], ...FORMS[first?.form ?? 'whole'], ...RECORDS[record]].join(', '),
  ];
}

function summaryOf({ nodes, copies }: BlockPath): string[] {
  const reached = nodes.filter(({ state }) => state === 'received' || state === 'untraced');
  const hops = reached.map((node) => node.hops);
  const times = reached.map(({ first }) => first?.receivedMs);
  const within = [largestOf(hops, (most) => plural(most, 'hop')), largestOf(times, duration)].flat();
  const others = plural(nodes.length - 1, 'other node');
  const shares = Object.entries(OUTCOMES).flatMap(([outcome, text]) => {
    const { length } = copies.filter((copy) => copy.outcome === outcome);
    return length > 0 || outcome === 'needless' ? `${count(length)} ${text}` : [];
  });
  return [
    `It reached ${count(reached.length)} of ${others}${within.length === 0 ? '' : ` within ${within.join(' and ')}`}.`,
    `${plural(copies.length, 'copy', 'copies')}: ${shares.join(', ')}.`,
  ];
}

/** Returns nothing if any value is unknown, because that one may be the largest. */
function largestOf(values: readonly (number | undefined)[], format: (value: number) => string): string[] {
  const known = values.filter((value) => value !== undefined);
  return known.length === 0 || known.length < values.length ? [] : [format(Math.max(...known))];
}

function gapsOf({ nodes, copies, startsAtMiner }: BlockPath): string[] {
  const gaps: string[] = [];
  if (!startsAtMiner) gaps.push("Times count from the earliest recorded copy, which may not be the miner's first.");
  if (copies.some(({ outcome }) => outcome === 'unconfirmed')) {
    gaps.push('An unconfirmed copy is on its way, was lost, or went to a node whose record is missing.');
  }
  if (
    nodes.some(
      ({ state, first }) => state === 'untraced' || state === 'unseen' || (first && first.receivedMs === undefined),
    )
  ) {
    gaps.push('Copies may be missing: a node keeps only the recent messages since its start.');
  }
  return gaps;
}

function nameOf(nodeId: string): string {
  return printable(nodeId, NAME_CELLS);
}
