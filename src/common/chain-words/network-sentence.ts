import { areApart, disagreementOf, type Disagreement, type LinkedNode } from './disagreement.js';
import { count, list, t } from '../text/texts.js';

interface Place {
  readonly hash: string;
  readonly height: number;
}

export interface NodeTip extends LinkedNode {
  /** The node's tip, or undefined if it is not known yet. */
  readonly tip: Place | undefined;
  /** The blocks that this node's own rule forbids, together with everything on top of them. */
  readonly refused?: readonly Place[] | undefined;
}

export interface Network {
  /** All nodes, starting with the node that was queried. */
  readonly nodes: readonly NodeTip[];
  /** Returns the hash of a block's parent, or undefined if it is not known. */
  parentOf(hash: string): string | undefined;
  /** Returns the chain work up to a block in hex, or undefined if it is not known. */
  workOf(hash: string): string | undefined;
  readonly sync:
    | { readonly height: number; readonly targetHeight: number; readonly isBehind?: boolean | undefined }
    | undefined;
  /** Whether the network was partitioned on purpose. */
  readonly isCut?: boolean;
}

interface Group extends Place {
  readonly nodeIds: string[];
  readonly refused: Place[];
}

/** The mood is `split` if the nodes are on different branches for any reason, or if some cannot reach the others. */
export type Mood = 'agree' | 'split' | 'wait' | 'down';

export interface Sentence {
  readonly text: string;
  readonly mood: Mood;
  /** Set if the nodes are on different branches. */
  readonly disagreement?: Disagreement;
  /** For a disagreement, `text` without the sides and their counts. It suits a page that draws the branches. */
  readonly brief?: string;
  /** For a disagreement with a known fork point, the tip of each branch and its number of blocks since the fork. */
  readonly branches?: readonly { readonly hash: string; readonly length: number }[];
}

/** In a network of more nodes than this, the sentence counts nodes instead of listing them, so that it stays short. */
const MAX_LISTED_NODES = 4;

const isLarge = ({ nodes }: Network): boolean => nodes.length > MAX_LISTED_NODES;

export function sentence(network: Network): Sentence {
  const [home] = network.nodes;
  if (home === undefined || (home.tip === undefined && !home.isDown)) return { text: t('state.looking'), mood: 'wait' };
  const down = network.nodes.filter(({ isDown }) => isDown);
  const running = network.nodes.filter(({ isDown }) => !isDown);
  const up = running.filter(({ tip }) => tip !== undefined);
  if (up.length === 0) return { text: remark('allDown', down, network), mood: 'down' };
  const aboutDown = remark('down', down, network);
  const { sync } = network;
  if (sync !== undefined && sync.targetHeight > sync.height) {
    const facts = { node: home.nodeId, height: sync.height, target: sync.targetHeight };
    return append({ text: t(sync.isBehind ? 'state.behindAt' : 'state.catchingUp', facts), mood: 'wait' }, aboutDown);
  }
  if (sync?.isBehind) return append({ text: t('state.lacksBlocks', { node: home.nodeId }), mood: 'wait' }, aboutDown);
  const highest = up.reduce((best, node) => (node.tip!.height > best.tip!.height ? node : best));
  const hasRefusal = up.some(({ tip, refused = [] }) =>
    up.some((other) => refuses({ ...tip!, refused }, other.tip!, network)),
  );
  // A node that is still being looked for has no name yet.
  const joining = running.filter((node) =>
    node.tip === undefined ? node.nodeId !== '' : !hasRefusal && isJoining(node, highest, network),
  );
  const summary = describe(
    up.filter((node) => !joining.includes(node)),
    network,
    joining.length,
  );
  const split = summary.mood === 'split' ? undefined : describeParts(running, network);
  if (split !== undefined) return append(split, aboutDown);
  if (joining.length > 0) {
    return { ...append(append(summary, remark('joining', joining, network)), aboutDown), mood: 'wait' };
  }
  return { ...append(summary, aboutDown), mood: down.length > 0 && summary.mood === 'agree' ? 'down' : summary.mood };
}

/** Returns a sentence such as "node-3 is down." or "5 nodes are down.", or an empty text if there are no such nodes. */
function remark(
  what: 'allDown' | 'down' | 'joining' | 'unlinked',
  nodes: readonly NodeTip[],
  network: Network,
): string {
  if (nodes.length === 0) return '';
  if (nodes.length > 1 && isLarge(network)) return t(`state.${what}Many`, { n: nodes.length });
  return t(`state.${what}`, { who: nodes.map(({ nodeId }) => nodeId) });
}

/** Describes a split whose sides have no branches of their own yet. Returns undefined if the network is whole. */
function describeParts(running: readonly NodeTip[], network: Network): Sentence | undefined {
  if (network.isCut === true) return { text: t('state.cut'), mood: 'split' };
  if (!areApart(network.nodes)) return undefined;
  const unlinked = running.filter(({ peerIds }) => peerIds?.length === 0);
  return append({ text: t('state.splitBrief'), mood: 'split' }, remark('unlinked', unlinked, network));
}

function append(start: Sentence, more: string): Sentence {
  if (more === '') return start;
  const { text, brief } = start;
  return { ...start, text: `${text} ${more}`, ...(brief !== undefined && { brief: `${brief} ${more}` }) };
}

/**
 * Reports whether a node is joining the network. That is the case if its chain is shorter than the longest one, and its
 * tip is the genesis block or has unknown ancestry. A joining node is about to download the longest chain, so its
 * different tip is not reported as a disagreement.
 */
function isJoining({ tip }: NodeTip, highest: NodeTip, network: Network): boolean {
  if (tip!.height >= highest.tip!.height) return false;
  return tip!.height === 0 ? highest.tip!.height > 1 : forkHeight([tip!, highest.tip!], network) === undefined;
}

/** @param others the number of nodes that are still joining, which the caller has left out of `up`. */
function describe(up: readonly NodeTip[], network: Network, others: number): Sentence {
  const groups = groupByTip(up);
  const leaves = groups.filter((group) => !groups.some((other) => leadsTo(group, other, network)));
  const ahead = leaves.length === 1 ? leaves[0] : undefined;
  const all = network.nodes.length;
  if (ahead !== undefined && isLarge(network) && ahead.nodeIds.length < all) {
    const text = t('state.some', { n: ahead.nodeIds.length, all, height: ahead.height });
    return { text, mood: groups.length === 1 && up.length > 1 ? 'agree' : 'wait' };
  }
  if (ahead !== undefined) {
    return groups.length === 1 ? describeAgreement(up, ahead.height, others) : describeDelay(groups, ahead, up);
  }
  const isApart = network.isCut === true || areApart(network.nodes);
  const hasRefusal = groups.some((group) => leaves.some((leaf) => refuses(group, leaf, network)));
  const works = leaves.map(({ hash }) => network.workOf(hash));
  const disagreement = hasRefusal ? 'rules' : disagreementOf({ isApart, works });
  return describeBranches(disagreement, groups, leaves, network);
}

function describeAgreement(up: readonly NodeTip[], height: number, others: number): Sentence {
  const only = up.length === 1 ? up[0]!.nodeId : undefined;
  if (height === 0 && (only === undefined || others === 0)) {
    const text = only === undefined ? t('state.fresh', { n: up.length }) : t('state.freshAlone', { node: only });
    return { text, mood: 'agree' };
  }
  if (only !== undefined) {
    return { text: t(others === 0 ? 'state.alone' : 'state.on', { who: [only], height }), mood: 'wait' };
  }
  return { text: t('state.agree', { n: up.length, height }), mood: 'agree' };
}

function describeDelay(groups: readonly Group[], ahead: Group, up: readonly NodeTip[]): Sentence {
  const behind = groups.filter((group) => group !== ahead);
  const late = behind.map(({ nodeIds, height }) => t('state.behind', { who: nodeIds, n: ahead.height - height }));
  return { text: t('state.ahead', { who: ahead.nodeIds, all: up.length, height: ahead.height, late }), mood: 'wait' };
}

/** Returns a sentence such as "Split: node-1 against node-2 and node-3; 3 and 5 blocks since block 9." */
function describeBranches(
  disagreement: Disagreement,
  groups: readonly Group[],
  leaves: readonly Group[],
  network: Network,
): Sentence {
  const sides = leaves
    .map((leaf) => groups.filter((group) => group === leaf || leadsTo(group, leaf, network)))
    .map((side) => list(side.flatMap(({ nodeIds }) => nodeIds)))
    .reduce((one, other) => t('state.against', { one, other }));
  const fork = forkHeight(leaves, network);
  const label = t(`state.${disagreement}Label`);
  const split = { mood: 'split', disagreement, brief: t(`state.${disagreement}Brief`) } as const;
  if (fork === undefined) return { ...split, text: t('state.sides', { label, sides }) };
  const branches = leaves.map(({ hash, height }) => ({ hash, length: height - fork }));
  const lengths = branches.map(({ length }) => length);
  const text = lengths.every((length) => length === lengths[0])
    ? t('state.sidesEven', { label, sides, n: lengths[0]!, fork })
    : t('state.sidesUneven', { label, sides, lengths: lengths.map(count), fork });
  return { ...split, text, branches };
}

function groupByTip(up: readonly NodeTip[]): Group[] {
  const groups = new Map<string, Group>();
  for (const { nodeId, tip, refused = [] } of up) {
    const { hash, height } = tip!;
    const group = groups.get(hash) ?? { hash, height, nodeIds: [], refused: [] };
    group.nodeIds.push(nodeId);
    group.refused.push(...refused);
    groups.set(hash, group);
  }
  return [...groups.values()];
}

/** Reports whether the nodes of `low` are merely behind those of `high`. */
function leadsTo(low: Group, high: Group, network: Network): boolean {
  return isBelow(low, high, network) && !refuses(low, high, network);
}

/** A long fork hides the ancestors of a tip. A node that refuses some block is then taken to refuse that tip. */
function refuses(own: Place & { readonly refused: readonly Place[] }, tip: Place, network: Network): boolean {
  return own.refused.some(
    (block) =>
      block.hash === tip.hash ||
      isBelow(block, tip, network) ||
      (block.height < tip.height && forkHeight([own, tip], network) === undefined),
  );
}

function isBelow(low: Place, high: Place, network: Network): boolean {
  let at: string | undefined = high.hash;
  for (let steps = high.height - low.height; steps > 0 && at !== undefined; steps--) at = network.parentOf(at);
  return low.height < high.height && at === low.hash;
}

/** Returns the height of the last common ancestor of the blocks, or undefined if some ancestors are not known. */
export function forkHeight(leaves: readonly Place[], network: Pick<Network, 'parentOf'>): number | undefined {
  const ends = leaves.map(({ hash, height }) => ({ hash: hash as string | undefined, height }));
  for (;;) {
    if (ends.some(({ hash }) => hash === undefined)) return undefined;
    if (ends.every(({ hash }) => hash === ends[0]!.hash)) return ends[0]!.height;
    const highest = Math.max(...ends.map(({ height }) => height));
    for (const end of ends) {
      if (end.height < highest) continue;
      end.hash = network.parentOf(end.hash!);
      end.height -= 1;
    }
  }
}
