import { count, list, t } from './texts.js';

/** A node as the sentence sees it. */
export interface NodeTip {
  readonly nodeId: string;
  readonly isDown: boolean;
  /** Undefined until it is known. */
  readonly tip: { readonly hash: string; readonly height: number } | undefined;
}

export interface Network {
  /** The node that was asked comes first. */
  readonly nodes: readonly NodeTip[];
  /** Hash to its parent and height, as far as they are known. */
  parentOf(hash: string): string | undefined;
  readonly sync: { readonly height: number; readonly targetHeight: number } | undefined;
  /** Whether somebody has cut it on purpose, so that parts of it do not hear each other. */
  readonly isCut?: boolean;
}

interface Group {
  readonly hash: string;
  readonly height: number;
  readonly nodeIds: string[];
}

export type Mood = 'agree' | 'split' | 'wait' | 'down';

export interface Sentence {
  readonly text: string;
  readonly mood: Mood;
}

/** The state of the network in one sentence; the page and the command line both begin with it. */
export function sentence(network: Network): Sentence {
  const [home] = network.nodes;
  if (home === undefined || (home.tip === undefined && !home.isDown)) return { text: t('state.looking'), mood: 'wait' };
  const down = network.nodes.filter(({ isDown }) => isDown).map(({ nodeId }) => nodeId);
  const up = network.nodes.filter(({ isDown, tip }) => !isDown && tip !== undefined);
  if (up.length === 0) return { text: t('state.allDown', { who: down }), mood: 'down' };
  const rest = down.length === 0 ? '' : ` ${t('state.down', { who: down })}`;
  const { sync } = network;
  if (sync !== undefined && sync.targetHeight > sync.height) {
    const text = t('state.catchingUp', { node: home.nodeId, height: sync.height, target: sync.targetHeight });
    return { text: text + rest, mood: 'wait' };
  }
  const highest = up.reduce((best, node) => (node.tip!.height > best.tip!.height ? node : best));
  const joining = up.filter((node) => isJoining(node, highest, network));
  const said = describe(
    up.filter((node) => !joining.includes(node)),
    network,
    joining.length,
  );
  if (network.isCut === true && said.mood !== 'split') {
    return { text: t('state.cut') + rest, mood: 'split' };
  }
  if (joining.length > 0) {
    const who = joining.map(({ nodeId }) => nodeId);
    return { text: `${said.text} ${t('state.joining', { who })}${rest}`, mood: 'wait' };
  }
  return { text: said.text + rest, mood: down.length > 0 && said.mood === 'agree' ? 'down' : said.mood };
}

/**
 * Is it on the genesis, or on a lower block of which nothing is known, while others have a longer chain? It is about to load
 * that chain, and is no side of a split.
 */
function isJoining({ tip }: NodeTip, highest: NodeTip, network: Network): boolean {
  if (tip!.height >= highest.tip!.height) return false;
  return tip!.height === 0 ? highest.tip!.height > 1 : forkHeight([tip!, highest.tip!], network) === undefined;
}

/** @param others that are not among `up`, but connected. */
function describe(up: readonly NodeTip[], network: Network, others: number): Sentence {
  const groups = groupByTip(up);
  const [first] = groups;
  if (groups.length === 1) return describeAgreement(up, first!.height, others);
  const leaves = groups.filter((group) => !groups.some((other) => other !== group && isBelow(group, other, network)));
  if (leaves.length === 1) return describeDelay(groups, leaves[0]!, up);
  return describeSplit(groups, leaves, network);
}

function describeAgreement(up: readonly NodeTip[], height: number, others: number): Sentence {
  const only = up.length === 1 ? up[0]!.nodeId : undefined;
  if (height === 0) {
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

/** "Split: node-1 against node-2 and node-3; 3 and 5 blocks since block 9." */
function describeSplit(groups: readonly Group[], leaves: readonly Group[], network: Network): Sentence {
  const sides = leaves
    .map((leaf) => groups.filter((group) => group === leaf || isBelow(group, leaf, network)))
    .map((side) => list(side.flatMap(({ nodeIds }) => nodeIds)))
    .reduce((one, other) => t('state.against', { one, other }));
  const fork = forkHeight(leaves, network);
  if (fork === undefined) return { text: t('state.split', { sides }), mood: 'split' };
  const lengths = leaves.map(({ height }) => height - fork);
  const text = lengths.every((length) => length === lengths[0])
    ? t('state.splitEven', { sides, n: lengths[0]!, fork })
    : t('state.splitUneven', { sides, lengths: lengths.map(count), fork });
  return { text, mood: 'split' };
}

function groupByTip(up: readonly NodeTip[]): Group[] {
  const groups = new Map<string, Group>();
  for (const { nodeId, tip } of up) {
    const { hash, height } = tip!;
    const group = groups.get(hash);
    if (group === undefined) groups.set(hash, { hash, height, nodeIds: [nodeId] });
    else group.nodeIds.push(nodeId);
  }
  return [...groups.values()];
}

function isBelow(low: Group, high: Group, network: Network): boolean {
  let at: string | undefined = high.hash;
  for (let steps = high.height - low.height; steps > 0 && at !== undefined; steps--) at = network.parentOf(at);
  return low.height < high.height && at === low.hash;
}

/** Height of the last block that all of them have; undefined where the blocks between are not known. */
export function forkHeight(
  leaves: readonly { readonly hash: string; readonly height: number }[],
  network: Pick<Network, 'parentOf'>,
): number | undefined {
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
