// Under Compose, a lab lists its nodes with the addresses that they have among the containers.
import type { LabView } from '../../../client/answers.js';
import { relayUrl } from '../../../client/lab/lab-calls.js';
import { isSameAddress } from '../../../client/http/node-url.js';
import type { Terminal } from '../output/terminal.js';

interface ListedNode {
  readonly nodeId: string;
  readonly url: string;
  readonly state?: string;
}

export interface LabAddresses extends Pick<LabView, 'nodes' | 'publicUrls'> {
  readonly cluster: { readonly nodes: readonly ListedNode[] } | null;
}

/**
 * Returns the address at which the user reaches a node. An added node has no published port, so its address is that of
 * the relay of a running node.
 */
export function publicUrlOf({ nodeId, url }: ListedNode, lab: LabAddresses): string {
  const own = publishedAt(url, lab);
  if (own !== undefined) return own;
  const running = lab.cluster?.nodes.flatMap((node) => (node.state === 'running' && publishedAt(node.url, lab)) || []);
  const relay = running?.[0] ?? lab.publicUrls?.[0];
  return relay === undefined ? url : relayUrl(relay, nodeId);
}

/** Returns the published address of the node at `url`, if a command that has reached the lab at `reached` can use it. */
export function usablePublicUrl(url: string, reached: string, lab: LabView, env: Terminal['env']): string | undefined {
  // In a node's container, localhost is that container.
  const isInNode = (env['MINICHAIN_LAB_PUBLIC_URLS'] ?? env['OPTIONAL_MINICHAIN_LAB_PUBLIC_URLS']) !== undefined;
  return !isInNode && lab.publicUrls?.some((one) => isSameAddress(one, reached)) ? publishedAt(url, lab) : undefined;
}

function publishedAt(url: string, { nodes, publicUrls }: LabAddresses): string | undefined {
  return publicUrls?.[nodes.indexOf(url)];
}
