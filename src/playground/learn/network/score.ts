// Keeps the score while the reader tries to break a network, from successive views of its nodes and links.
import { neighboursOf, type Link } from '../../../client/links.js';
import { partsOf } from '../../../common/parts.js';

const MAX_NEW_LINKS = 3;

export interface View {
  readonly running: readonly string[];
  /** Each link once. */
  readonly links: readonly Link[];
  /** Whether the lab keeps some nodes apart. */
  readonly hasCuts: boolean;
}

export interface Score {
  /** The running nodes, except those that have just been started and have had no link yet. */
  readonly nodeIds: readonly string[];
  readonly links: readonly Link[];
  readonly kills: number;
  readonly parts: number;
  readonly hasCuts: boolean;
  readonly newLinks: number;
  /** The latest of the new links, newest first. */
  readonly latestLinks: readonly Link[];
  /** The first moment at which the network had several parts. */
  readonly split: { readonly kills: number; readonly parts: number; readonly hasCuts: boolean } | undefined;
}

export type Outcome = 'alone' | 'whole' | 'cut' | 'healed' | 'apart';

export function firstScore({ running, links, hasCuts }: View): Score {
  const parts = countParts(running, links);
  return { nodeIds: running, links, kills: 0, parts, hasCuts, newLinks: 0, latestLinks: [], split: undefined };
}

export function nextScore(score: Score, { running, links, hasCuts }: View): Score {
  const nodeIds = running.filter((nodeId) => score.nodeIds.includes(nodeId) || neighboursOf(links, nodeId).length > 0);
  const kills = score.kills + score.nodeIds.filter((nodeId) => !running.includes(nodeId)).length;
  const parts = countParts(nodeIds, links);
  const added = links.filter(([one, other]) => !neighboursOf(score.links, one).includes(other));
  return {
    nodeIds,
    links,
    kills,
    parts,
    hasCuts,
    newLinks: score.newLinks + added.length,
    latestLinks: [...added, ...score.latestLinks].slice(0, MAX_NEW_LINKS),
    split: score.split ?? (parts > 1 ? { kills, parts, hasCuts } : undefined),
  };
}

export function outcomeOf({ nodeIds, parts, hasCuts, split }: Score): Outcome {
  if (nodeIds.length === 1) return 'alone';
  if (split === undefined) return 'whole';
  if (split.hasCuts || (hasCuts && parts > 1)) return 'cut';
  return parts === 1 ? 'healed' : 'apart';
}

/** Returns the running nodes, those with the fewest links first. */
export function byLinks({ running, links }: View): string[] {
  return running.toSorted((one, other) => neighboursOf(links, one).length - neighboursOf(links, other).length);
}

export function countParts(nodeIds: readonly string[], links: readonly Link[]): number {
  return partsOf(nodeIds, (one, other) => neighboursOf(links, one).includes(other)).length;
}
