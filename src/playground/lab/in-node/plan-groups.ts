import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import type { Groups } from '../state/lab-state.js';

/** @throws HttpProblem 404 if the node id is unknown. */
export function checkKnown(nodeId: string, known: ReadonlySet<string>): void {
  if (!known.has(nodeId)) throw unknownNode(nodeId, known);
}

export function unknownNode(nodeId: string, known: Iterable<string>, more = ''): HttpProblem {
  const names = [...new Set(known)].toSorted().join(', ');
  return new HttpProblem(404, 'unknown-node', `there is no node ${JSON.stringify(nodeId)} here, only ${names}${more}`);
}

/**
 * Nodes without the lab stay connected with each other, so they may accompany lab nodes in only one group.
 * @throws HttpProblem 400
 */
export function checkNoBridge(groups: Groups, labIds: ReadonlySet<string>): void {
  const [one, other] = groups
    .filter((group) => group.some((nodeId) => labIds.has(nodeId)))
    .flatMap((group) => group.find((nodeId) => !labIds.has(nodeId)) ?? []);
  if (other === undefined) return;
  refuse('bridged-groups', `${one} and ${other} are outside the lab, and would stay connected; put them in one group`);
}

/**
 * Returns the groups of a partition: the given groups, plus one for any unlisted nodes.
 * @param known the ids of all nodes that need a group.
 * @param outsiders the ids of further nodes, which get a group only if they are named.
 * @throws HttpProblem 400 or 404 that says what is wrong with the groups.
 */
export function planGroups(
  groups: readonly (readonly string[])[],
  known: ReadonlySet<string>,
  outsiders: Iterable<string> = [],
): string[][] {
  const nameable = new Set([...known, ...outsiders]);
  const seen = new Set<string>();
  for (const [index, group] of groups.entries()) {
    if (group.length === 0) refuse('empty-group', `group ${index + 1} has no node; leave it out, or name its nodes`);
    for (const nodeId of group) {
      checkKnown(nodeId, nameable);
      if (seen.has(nodeId)) refuse('node-in-two-groups', `${nodeId} is named twice; a node can be in only one group`);
      seen.add(nodeId);
    }
  }
  const rest = [...known].filter((nodeId) => !seen.has(nodeId));
  const all = [...groups.map((group) => [...group]), ...(rest.length > 0 ? [rest] : [])];
  if (seen.size > 0 && all.length > 1) return all;
  return refuse('empty-groups', 'this leaves all nodes together; name the nodes of at least one side: [["node-1"]]');
}

function refuse(code: string, detail: string): never {
  throw new HttpProblem(400, code, detail);
}
