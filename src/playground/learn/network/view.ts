// The running nodes and their links. The page's own peer lists lag behind the nodes, and stand still in a hidden tab, so
// whatever a chapter counts is read from the nodes.
import { possibleLinks } from '../../../client/lab/links.js';
import { connectedIds } from '../../../common/chain-words/disagreement.js';
import { connectionOf } from '../../../page/panels/network-picture.jsx';
import { request } from '../../../page/model/rest.js';
import { askAnyLab, labNodes, readLab, runningNodes } from '../../lab/page/lab.js';
import { namesOf } from '../world.js';
import { answerOf } from './answer-of.js';
import type { View } from './score.js';

/** A paused process accepts requests but never responds. */
const TIMEOUT_MS = 3_000;

export const isLinked = (one: string, other: string): boolean => connectionOf(one, other) === 'connected';

/** Returns what the map shows. */
export function drawnView(): View {
  const running = labNodes.value.flatMap(({ nodeId, state }) => (state === 'running' ? nodeId : []));
  return viewOf(running, isLinked);
}

/** Asks every running node for its peers. Returns undefined if a node has started or ended meanwhile. */
export async function readView(): Promise<View | undefined> {
  const asked = runningNodes();
  const lists = asked.map(async ({ nodeId, url }) => {
    const answer = await request(url, 'GET /peers', {}, { timeoutMs: TIMEOUT_MS }).catch(() => undefined);
    return answer === undefined ? [] : [[nodeId, connectedIds(answer.peers)] as const];
  });
  const peers = new Map((await Promise.all(lists)).flat());
  const { cluster } = (await askAnyLab().catch(() => undefined)) ?? {};
  const running = namesOf(cluster?.nodes.filter(({ state }) => state === 'running') ?? []);
  if (running.length === 0 || running.join() !== namesOf(asked).join()) {
    await readLab();
    return undefined;
  }
  if (peers.size < running.length) return undefined;
  const hasPeer = (one: string, other: string): boolean => peers.get(one)?.includes(other) === true;
  return viewOf(running, (one, other) => hasPeer(one, other) && hasPeer(other, one));
}

/** Waits until the nodes report a view that `isWanted`. */
export function viewWhen(isWanted: (view: View) => boolean, ended: AbortSignal): Promise<View> {
  return answerOf(async () => {
    const view = await readView();
    return view !== undefined && isWanted(view) ? view : undefined;
  }, ended);
}

export const nextView = (ended: AbortSignal): Promise<View> => viewWhen(() => true, ended);

function viewOf(running: readonly string[], hasLink: (one: string, other: string) => boolean): View {
  return { running, links: possibleLinks(running).filter(([one, other]) => hasLink(one, other)) };
}
