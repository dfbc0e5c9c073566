import type { TreeBlock } from '../../client/answers.js';
import type { Mood } from '../../common/chain-words/network-sentence.js';
import { cellsOf, cutEnd, padEnd } from '../kit/output/cells.js';
import { fitColumns, joinCells, type Fit } from '../kit/output/fit-columns.js';
import {
  clockTime,
  count,
  duration,
  hashRate,
  nodeName,
  percent,
  plural,
  printable,
  shortHash,
} from '../kit/output/format.js';
import type { KnownChain } from './block-tree.js';
import { letterOf, type Letters } from './letters.js';
import type { NetworkView, NodeState } from './network-view.js';
import type { Paint, Style } from './paint.js';

/** Row limits for the branch and event sections. The block list gets the remaining rows. */
const MAX_BRANCHES = 3;
const MAX_SECTION_ROWS = 5;
const MIN_BLOCKS = 3;
/** Branches that end further below the tip than this are not shown. */
const RECENT_HEIGHTS = 100;
const MAX_NAME = 16;

const MOODS: Readonly<Record<Mood, Style>> = { agree: 'good', wait: 'warning', split: 'bad', down: 'bad' };

interface Frame {
  /** Width in terminal cells. */
  readonly columns: number;
  readonly rows: number;
  readonly nowMs: number;
  readonly paint: Paint;
}

interface NodeChain {
  readonly letter: string;
  readonly tipHeight: number;
  readonly known: KnownChain;
}

/** Renders the view as at most `rows` lines of at most `columns` cells each. */
export function renderNetwork(view: NetworkView, letters: Letters, frame: Frame): string[] {
  const { columns, rows, paint } = frame;
  const { text, mood } = view.sentence();
  const top = [titleLine(view, frame), ...twoLines(text, columns).map((line) => paint(MOODS[mood], line))];
  const maxRows = rows - top.length;
  const nodes = nodeLines(view, letters, maxRows - 1, frame);
  const peers = peerLines(view, letters, frame);
  const branches = branchLines(view, letters, frame);
  const notices = noticeLines(view, letters, frame);
  const sections = [nodes];
  let left = maxRows - cost(nodes);
  // Reserve rows for the optional sections, as long as the block list keeps its minimum number of rows.
  const wanted = [branches, notices, peers].filter((section) => section.length > 0);
  const reserved: string[][] = [];
  for (const section of wanted) {
    if (left - cost(section) - (MIN_BLOCKS + 2) < 0) continue;
    left -= cost(section);
    reserved.push(section);
  }
  if (left > 2) sections.push(blockLines(view, letters, left - 2, frame));
  const ordered = [...sections, ...[peers, branches, notices].filter((section) => reserved.includes(section))];
  const lines = [...top, ...ordered.flatMap((section) => (section.length > 0 ? ['', ...section] : []))];
  return lines.slice(0, rows);
}

function cost(section: readonly string[]): number {
  return section.length === 0 ? 0 : section.length + 1;
}

function titleLine(view: NetworkView, { columns, nowMs, paint }: Frame): string {
  const name = view.network === '' ? '' : ` network ${cutEnd(view.network, 24)},`;
  const left = `minichain watch:${name} ${plural(view.nodes.length, 'node')}`;
  const gapBefore = (right: string): number => columns - cellsOf(left) - cellsOf(right);
  const right = [`${clockTime(nowMs)}  q quits`, 'q quits'].find((text) => gapBefore(text) >= 2);
  return right === undefined
    ? paint('strong', cutEnd(left, columns))
    : `${paint('strong', left)}${' '.repeat(gapBefore(right))}${paint('faint', right)}`;
}

/**
 * Wraps the summary onto a second line if it does not fit on one. Readers look at the summary first, so it gets the
 * extra room.
 */
function twoLines(text: string, columns: number): string[] {
  if (cellsOf(text) <= columns) return [text];
  const words = text.split(' ');
  const fits = (count: number): boolean => cellsOf(words.slice(0, count).join(' ')) <= columns;
  const first = words.findLastIndex((_, at) => fits(at + 1)) + 1;
  if (first === 0) return [cutEnd(text, columns)];
  return [words.slice(0, first).join(' '), cutEnd(words.slice(first).join(' '), columns)];
}

function nodeLines(view: NetworkView, letters: Letters, maxRows: number, { columns, paint }: Frame): string[] {
  const shown = view.nodes.slice(0, Math.max(1, view.nodes.length <= maxRows - 1 ? maxRows - 1 : maxRows - 2));
  const hasMembers = shown.some(({ status }) => status?.final);
  const final = (cell: string): string[] => (hasMembers ? [cell] : []);
  const rows = shown.map((node) => [
    letterOf(letters, node.nodeId),
    cutEnd(node.nodeId, MAX_NAME),
    node.tip === undefined ? '' : count(node.tip.height),
    ...final(node.status?.final ? count(node.status.final.height) : ''),
    node.tip === undefined ? '' : shortHash(node.tip.hash),
    latencies(node, letters),
    node.status === undefined ? '' : count(node.status.mempool.transactions),
    stateOf(node),
  ]);
  const heading = ['', 'NODE', 'BLOCK', ...final('FINAL'), 'TIP', 'PEERS, MS', 'MEMPOOL', 'STATE'];
  const fit: Fit = {
    width: columns,
    cuts: { NODE: 'end', STATE: 'end', 'PEERS, MS': 'end' },
    drops: ['MEMPOOL', 'PEERS, MS', 'TIP'],
  };
  const isRight = heading.map((title) => ['BLOCK', 'FINAL', 'MEMPOOL'].includes(title));
  const lines = paintTable([heading, ...rows], isRight, fit, paint, (cell, column, row) => {
    const node = shown[row]!;
    if (column === 0) return paint(letters.get(node.nodeId)?.style ?? 'plain', cell);
    return node.link === 'down' ? paint('bad', cell) : cell;
  });
  const more = view.nodes.length - shown.length;
  return more === 0 ? lines : [...lines, paint('faint', cutEnd(`and ${plural(more, 'more node')}`, columns))];
}

/**
 * Formats the latencies of a node's peers. If there are at most three peers and each has a letter as its label, lists
 * them, as in "B 1.2, C 0.8". Otherwise gives the number of peers and the range of their latencies.
 */
function latencies({ peers, link }: NodeState, letters: Letters): string {
  if (link !== 'live') return '';
  const connected = peers.filter((peer) => peer.connected);
  if (connected.length === 0) return 'none';
  const known = connected
    .map(({ id, latencyMs }) => ({ letter: letters.get(id === null ? '' : nodeName(id))?.letter, latencyMs }))
    .sort((a, b) => (a.letter ?? '').localeCompare(b.letter ?? ''));
  if (connected.length <= 3 && known.every(({ letter }) => letter !== undefined)) {
    return known.map(({ letter, latencyMs }) => `${letter} ${milliseconds(latencyMs)}`).join(', ');
  }
  const times = connected.flatMap(({ latencyMs }) => (latencyMs === null ? [] : [latencyMs]));
  if (times.length === 0) return `${connected.length}`;
  return `${connected.length}: ${milliseconds(Math.min(...times))} to ${milliseconds(Math.max(...times))}`;
}

function milliseconds(value: number | null): string {
  if (value === null) return '?';
  return value < 10 ? value.toFixed(1) : count(Math.round(value));
}

function stateOf({ link, reason, status, isMining }: NodeState): string {
  if (link === 'down') return `down: ${reason}`;
  if (link === 'connecting' || status === undefined) return 'connecting';
  if (status.sync.state !== 'idle') return `syncing ${percent(status.sync.progress)}`;
  if (status.sync.isBehind) return 'behind';
  if (status.refusedBranch !== undefined) return `refuses block ${count(status.refusedBranch.height)}`;
  if (isMining) return `mining ${hashRate(status.mining.hashRate)}`;
  return status.mining.auto ? 'idle' : 'mines on demand';
}

function peerLines(view: NetworkView, letters: Letters, { columns, paint }: Frame): string[] {
  const [home] = view.nodes;
  const followed = new Set(view.nodes.map(({ nodeId }) => nodeId));
  const others = (home?.peers ?? []).filter(({ id, connected }) => connected && !followed.has(nodeName(id ?? '')));
  if (home?.link !== 'live' || others.length === 0) return [];
  const rows = others
    .slice(0, MAX_SECTION_ROWS)
    .map(({ id, address, direction, latencyMs, height, tip }) => [
      letterOf(letters, nodeName(id ?? '')),
      printable(id ?? '?', MAX_NAME),
      printable(address, 40),
      direction ?? '',
      latencyMs === null ? '' : `${milliseconds(latencyMs)} ms`,
      height === null ? '' : count(height),
      tip === null ? '' : shortHash(tip),
    ]);
  const heading = ['', 'PEER', 'ADDRESS', 'DIALLED', 'LATENCY', 'BLOCK', 'TIP'];
  const fit: Fit = { width: columns, cuts: { ADDRESS: 'end', PEER: 'end' }, drops: ['DIALLED', 'ADDRESS', 'TIP'] };
  const lines = paintTable(
    [heading, ...rows],
    [false, false, false, false, true, true, false],
    fit,
    paint,
    (cell) => cell,
  );
  const more = others.length - rows.length;
  return more === 0 ? lines : [...lines, paint('faint', cutEnd(`and ${plural(more, 'more peer')}`, columns))];
}

function blockLines(view: NetworkView, letters: Letters, maxRows: number, { columns, nowMs, paint }: Frame): string[] {
  const blocks = view.blocks.newest().slice(0, maxRows);
  if (blocks.length === 0) return [];
  const minHeight = blocks.at(-1)!.height;
  const chains = view.nodes.map(({ nodeId, tip }) => ({
    letter: letterOf(letters, nodeId),
    tipHeight: tip?.height ?? -1,
    known: tip === undefined ? new Map<number, string>() : view.blocks.chainOf(tip.hash, minHeight),
  }));
  const hasPayments = blocks.some(({ payments }) => payments !== undefined);
  const rows = blocks.map((block) => [
    count(block.height),
    shortHash(block.hash),
    age(nowMs - block.receivedMs),
    block.entries === null ? '?' : count(block.entries),
    ...(hasPayments ? [count(block.payments ?? 0)] : []),
    block.miner === null ? '?' : printable(block.miner, MAX_NAME),
    membershipOf(block, chains),
  ]);
  const counts = hasPayments ? ['ENTRIES', 'PAYMENTS'] : ['ENTRIES'];
  const heading = ['BLOCK', 'HASH', 'AGE', ...counts, 'MINER', view.nodes.length > 1 ? 'ON THE CHAIN OF' : 'STATUS'];
  const fit: Fit = { width: columns, cuts: { MINER: 'end' }, drops: [...counts, 'AGE', 'HASH'] };
  const isRight = [true, false, true, ...counts.map(() => true), false, false];
  return paintTable([heading, ...rows], isRight, fit, paint, (cell, _column, row) =>
    chains.every((chain) => placeIn(chain, blocks[row]!) === 'off') ? paint('faint', cell) : cell,
  );
}

/** A block is off a chain only if the chain ends below it, or is known to have another block at that height. */
function placeIn({ tipHeight, known }: NodeChain, { height, hash }: TreeBlock): 'on' | 'off' | 'unknown' {
  if (known.get(height) === hash) return 'on';
  return known.has(height) || height > tipHeight ? 'off' : 'unknown';
}

/**
 * Shows which nodes have the block in their chain: each node's letter if it does, dashes if it does not, and question
 * marks if that is unknown. If only one node is watched, returns "active" instead of its letter. If no chain contains
 * the block, returns "orphan" or "side block".
 */
function membershipOf(block: TreeBlock, chains: readonly NodeChain[]): string {
  if (chains.every((chain) => placeIn(chain, block) === 'off'))
    return block.status === 'orphan' ? 'orphan' : 'side block';
  const marks = chains.map((chain) => {
    const { letter } = chain;
    const on = chains.length === 1 ? 'active' : letter;
    return { on, off: '-'.repeat(letter.length), unknown: '?'.repeat(letter.length) }[placeIn(chain, block)];
  });
  return marks.join(' ');
}

function branchLines(view: NetworkView, letters: Letters, { columns, paint }: Frame): string[] {
  const home = view.nodes.find(({ link, tip }) => link === 'live' && tip !== undefined) ?? view.nodes[0];
  if (home?.tip === undefined) return [];
  const minHeight = home.tip.height - RECENT_HEIGHTS;
  const recent = view.blocks.sideBranches(home.tip.hash).filter(({ end }) => end.height > minHeight);
  if (recent.length === 0) return [];
  const lines = recent.slice(0, MAX_BRANCHES).map(({ forkHeight, length, end, hashes }) => {
    const on = view.nodes
      .filter(({ tip }) => tip !== undefined && hashes.has(tip.hash))
      .map(({ nodeId }) => letterOf(letters, nodeId));
    const who = on.length === 0 ? 'no node is on it' : `on it: ${on.join(' ')}`;
    return `after ${count(forkHeight)}: ${plural(length, 'block')} to ${count(end.height)} ${shortHash(end.hash)}, ${who}`;
  });
  const more = recent.length - lines.length;
  const title = `FORKS BESIDE THE CHAIN OF ${letterOf(letters, home.nodeId)}${more > 0 ? ` (${more} MORE: minichain forks)` : ''}`;
  return [paint('faint', cutEnd(title, columns)), ...lines.map((line) => cutEnd(line, columns))];
}

function noticeLines({ notices }: NetworkView, letters: Letters, { columns, paint }: Frame): string[] {
  if (notices.length === 0) return [];
  const shown = notices.slice(0, MAX_SECTION_ROWS);
  const width = Math.max(...shown.map(({ nodeId }) => Math.min(MAX_NAME, cellsOf(nodeId))));
  const lines = shown.map(({ atMs, nodeId, text }) => {
    const who = padEnd(cutEnd(nodeId, width), width);
    const start = `${clockTime(atMs)}  `;
    const rest = cutEnd(`${who}  ${text}`, Math.max(0, columns - start.length));
    const style = letters.get(nodeId)?.style ?? 'plain';
    const painted = rest.startsWith(who) ? `${paint(style, who)}${rest.slice(who.length)}` : rest;
    return `${paint('faint', cutEnd(start, columns))}${painted}`;
  });
  return [paint('faint', cutEnd('EVENTS', columns)), ...lines];
}

/** Formats an age, such as "now", "4 s", "3 min", "2 h" or "5 d". */
function age(ms: number): string {
  if (ms < 1_000) return 'now';
  const whole = duration(Math.floor(ms / 1_000) * 1_000);
  return /^\d+\.\d s$/.test(whole) ? whole.replace(/\.\d/, '') : whole.split(' ').slice(0, 2).join(' ');
}

function paintTable(
  rows: readonly (readonly string[])[],
  isRight: readonly boolean[],
  fit: Fit,
  paint: Paint,
  paintCell: (cell: string, column: number, row: number) => string,
): string[] {
  const [heading, ...others] = fitColumns(rows, isRight, fit);
  // fitColumns() may drop columns, which shifts the indexes that `paintCell` receives. It never drops the first column,
  // so index 0 is reliable.
  return [
    paint('faint', joinCells(heading!).trimEnd()),
    ...others.map((cells, row) => joinCells(cells.map((cell, column) => paintCell(cell, column, row))).trimEnd()),
  ];
}
