import type { ProofNetwork } from './json-proof.js';
import type { HeaderSource } from './trusted-headers.js';

const PAGE_HEADERS = 2_000;

/** Access to a node's GET /network and GET /headers, over any transport. */
interface HeaderNode {
  network(): Promise<ProofNetwork>;
  headers(query: { readonly from: number; readonly limit: number }): Promise<{
    readonly length: number;
    /** The headers in hex. */
    readonly headers: readonly string[];
  }>;
}

/**
 * Fetches all headers of the active chain, page by page. It stops at the chain length that the first page reports, so
 * that the loop ends even while the chain grows.
 */
export async function readHeaders(node: HeaderNode): Promise<HeaderSource> {
  const network = networkOf(await node.network());
  const headers: Uint8Array[] = [];
  for (let length = 1; headers.length < length;) {
    const page = await node.headers({ from: headers.length, limit: PAGE_HEADERS });
    if (headers.length === 0) length = page.length;
    if (page.headers.length === 0) break;
    headers.push(...page.headers.map((header) => Buffer.from(header, 'hex')));
  }
  return { from: 0, headers, network };
}

function networkOf(view: ProofNetwork): ProofNetwork {
  const { ruleSet, network, limitBits, retargetInterval, targetSpacingSeconds, genesis } = view;
  const { medianTimeSpan, maxFutureSeconds, maxBlockBytes, fastBlocks } = view;
  const times = { targetSpacingSeconds, medianTimeSpan, maxFutureSeconds };
  return {
    ruleSet,
    network,
    limitBits,
    retargetInterval,
    ...times,
    maxBlockBytes,
    ...(fastBlocks && { fastBlocks }),
    genesis,
  };
}
