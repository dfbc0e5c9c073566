import { causeOf } from '../../cli/kit/ask/find-node.js';
import { printable, wrapped } from '../../cli/kit/output/format.js';
import { widthOf, type Terminal } from '../../cli/kit/output/terminal.js';
import { ABSENT_MS } from '../../client/lab/lab-absence.js';
import { isPresent, type LabNode, type PresentNode } from './lab-network.js';

const MAX_NAMED = 10;
const LIMITS = { timeoutMs: ABSENT_MS };

interface Links {
  readonly node: LabNode;
  readonly key: string;
  readonly peers: readonly { readonly id: string | null; readonly key: string | null }[];
}

/**
 * Names the peers that are not nodes of the lab, such as a learner's own node, because they can spoil an experiment.
 * Call this before a change, which may disconnect them.
 */
export async function warnOfOutsiders(nodes: readonly LabNode[], { stderr }: Terminal): Promise<void> {
  const links = (await Promise.all(nodes.filter(isPresent).map(linksOf))).flat();
  // An outsider may have the same id as a node of the lab, so ids count only where the key is unknown.
  const ownKeys = new Set<string | null>(links.map(({ key }) => key));
  const unread = nodes.filter((node) => !links.some((read) => read.node === node));
  const outsiders = links
    .flatMap(({ peers }) => peers)
    .filter(({ id, key }) => !ownKeys.has(key) && !unread.some(({ name }) => name === id));
  const ids = [...new Map(outsiders.map(({ id, key }) => [key, printable(id ?? '')])).values()].toSorted();
  if (ids.length === 0) return;
  const more = ids.length > MAX_NAMED ? ` and ${ids.length - MAX_NAMED} more` : '';
  const effect =
    ids.length === 1
      ? 'It is connected, and keeps its own mining, rules and chain.'
      : 'They are connected, and keep their own mining, rules and chain.';
  const text = `minichain: warning: the lab does not control ${ids.slice(0, MAX_NAMED).join(', ')}${more}. ${effect}`;
  stderr.write(wrapped(text, widthOf(stderr)));
}

/** Returns nothing for a node that does not respond, which the command itself reports. */
async function linksOf(node: PresentNode): Promise<Links[]> {
  const { client } = node;
  try {
    const [status, list] = await Promise.all([
      client.ask('GET /status', {}, LIMITS),
      client.ask('GET /peers', {}, LIMITS),
    ]);
    return [{ node, key: status.body.key, peers: list.body.peers.filter(({ connected }) => connected) }];
  } catch (error) {
    if (causeOf(error) === undefined) throw error;
    return [];
  }
}
