import { MinichainError } from '../../../client/minichain-error.js';
import { readOtsProof, type BitcoinTime } from '../../../consensus/proofs/bitcoin/ots-proof.js';
import { unlessInvalid } from '../../../consensus/proofs/proof-error.js';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import type { Deadline } from '../../../cli/kit/ask/deadline.js';
import type { NodeClient } from '../../../cli/kit/ask/node-client.js';

/**
 * Checks that the node can anchor its chain in Bitcoin. Call this before posting an entry, because a posted entry
 * cannot be taken back.
 * @throws CliError if the node has no OpenTimestamps calendars.
 */
export async function checkCalendars(client: NodeClient, deadline: Deadline): Promise<void> {
  const { calendars } = await client.call((api) => api.anchors(deadline.request()));
  if (calendars.length > 0) return;
  throw new CliError(
    'the node has no calendars to anchor a hash in Bitcoin: set anchor.calendars in its configuration; nothing was posted',
    EXIT.failed,
  );
}

/** Returns the .ots proof that links a stamped file to Bitcoin. Requests a new anchor if none covers the entry yet. */
export function anchoredProof(client: NodeClient, id: string, deadline: Deadline): Promise<Buffer> {
  return client.call(async (api) => {
    // The first use of an anchor after a start makes the node hash its whole chain.
    const fetchProof = async (): Promise<Buffer> =>
      Buffer.from(await api.otsProof(id, { stamped: 'file', anchor: 'bitcoin', ...deadline.request(Infinity) }));
    try {
      return await fetchProof();
    } catch (error) {
      if (!(error instanceof MinichainError) || error.code !== 'block-unanchored') throw error;
      await api.anchor(deadline.request(Infinity));
      return fetchProof();
    }
  });
}

/** Returns the Bitcoin time in an anchored .ots proof, or undefined for any other file. */
export function bitcoinTimeIn(ots: Uint8Array): BitcoinTime | undefined {
  const block = unlessInvalid(() => readOtsProof(ots))?.block;
  return block !== undefined && 'header' in block ? block.bitcoin : undefined;
}
