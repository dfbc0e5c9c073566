// Keeps the score while the reader tries to break a network, from successive views of its nodes and links.
import { neighboursOf, type Link } from '../../../client/lab/links.js';
import { partsOf } from '../../../common/text/parts.js';

const MAX_NEW_LINKS = 3;

export interface View {
  readonly running: readonly string[];
  /** Each link once. */
  readonly links: readonly Link[];
}

export interface Score {
  /** The running nodes, except those that have just been started and have had no link yet. */
  readonly nodeIds: readonly string[];
  readonly links: readonly Link[];
  readonly kills: number;
  readonly parts: number;
  readonly newLinks: number;
  /** The latest of the new links, newest first. */
  readonly latestLinks: readonly Link[];
  /** The first moment at which the network had several parts. */
  readonly split: { readonly kills: number; readonly parts: number } | undefined;
}

export type Outcome = 'alone' | 'whole' | 'healed' | 'apart';

/** @param kills the nodes that the reader has killed before this view. */
export function firstScore({ running, links }: View, kills = 0): Score {
  const parts = countParts(running, links);
  return { nodeIds: running, links, kills, parts, newLinks: 0, latestLinks: [], split: undefined };
}

/** A split may heal between two views, so the nodes that have died are first taken out of the earlier view. */
export function nextScore(score: Score, view: View): Score {
  const dead = score.nodeIds.filter((nodeId) => !view.running.includes(nodeId));
  return withView(afterKills(score, dead), view);
}

/** Returns the score at the moment at which these nodes die, before any survivor has found a new peer. */
export function afterKills(score: Score, dead: readonly string[]): Score {
  const isAlive = (nodeId: string): boolean => !dead.includes(nodeId);
  const links = score.links.filter((ends) => ends.every(isAlive));
  return withView(score, { running: score.nodeIds.filter(isAlive), links });
}

function withView(score: Score, { running, links }: View): Score {
  const nodeIds = running.filter((nodeId) => score.nodeIds.includes(nodeId) || neighboursOf(links, nodeId).length > 0);
  const kills = score.kills + score.nodeIds.filter((nodeId) => !running.includes(nodeId)).length;
  const parts = countParts(nodeIds, links);
  const added = links.filter(([one, other]) => !neighboursOf(score.links, one).includes(other));
  return {
    nodeIds,
    links,
    kills,
    parts,
    newLinks: score.newLinks + added.length,
    latestLinks: [...added, ...score.latestLinks].slice(0, MAX_NEW_LINKS),
    split: score.split ?? (parts > 1 ? { kills, parts } : undefined),
  };
}

export function outcomeOf({ nodeIds, parts, split }: Score): Outcome {
  if (nodeIds.length === 1) return 'alone';
  if (split === undefined) return 'whole';
  return parts === 1 ? 'healed' : 'apart';
}

/** Returns the running nodes, those with the fewest links first. */
export function byLinks({ running, links }: View): string[] {
  return running.toSorted((one, other) => neighboursOf(links, one).length - neighboursOf(links, other).length);
}

export function countParts(nodeIds: readonly string[], links: readonly Link[]): number {
  return partsOf(nodeIds, (one, other) => neighboursOf(links, one).includes(other)).length;
}
