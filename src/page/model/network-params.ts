import type { AnswerOf } from '../../client/routes.js';
import { homeRestarts } from './changes.js';
import { homeUrl, states } from './node-states.js';
import { request } from './rest.js';

type Network = AnswerOf<'GET /network'>;

/** By the node's URL, so that a paused node delays no other. */
const known = new Map<string, { readonly key: string; readonly network: Promise<Network> }>();

/**
 * Fetches a node's network parameters once for each chain, and again after a restart or a reset.
 * @throws MinichainError
 */
export function loadNetwork(url = homeUrl()): Promise<Network> {
  const genesis = states.peek().get(url)?.status?.genesis;
  const key = `${genesis} ${homeRestarts.peek()}`;
  const before = known.get(url);
  if (before?.key === key) return before.network;
  const network = request(url, 'GET /network', {});
  known.set(url, { key, network });
  const forget = (): boolean => known.get(url)?.network === network && known.delete(url);
  // The node may have moved to another chain before the page has heard of it.
  network.then((answer) => answer.genesis !== genesis && forget(), forget);
  return network;
}
