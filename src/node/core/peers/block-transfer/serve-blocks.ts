import type { Hash } from '../../../../consensus/codec.js';
import type { ChainService } from '../../chain/chain.service.js';
import { unlessDamaged } from '../../chain/store/block-damaged-error.js';
import { serveHeaders } from '../header-sync.js';
import type { Body, BodyOf } from '../protocol/messages.js';
import { LIMITS, decodeHash, decodeHashes } from '../protocol/wire.js';

/**
 * Responds to GetBlocks, by hash or by height in the active chain, up to the size limit of one message. If any of the
 * blocks is corrupt locally, the response is empty. Omitting only that block would look as if this node were
 * withholding it.
 */
export function serveBlocks(chain: ChainService, message: BodyOf<'getBlocks'>): BodyOf<'blocks'> {
  return { blocks: unlessDamaged(() => chain.blocks.readTogether(() => firstOf(chain, message))) ?? [] };
}

function firstOf(chain: ChainService, message: BodyOf<'getBlocks'>): { raw: Buffer }[] {
  const blocks: { raw: Buffer }[] = [];
  let bytes = 0;
  for (const raw of found(chain, message)) {
    if (blocks.length > 0 && bytes + raw.length > LIMITS.blocksBytes) break;
    blocks.push({ raw });
    bytes += raw.length;
  }
  return blocks;
}

function* found(chain: ChainService, { hashes, startIndex, limit }: BodyOf<'getBlocks'>): Generator<Buffer> {
  if (hashes.length > 0) {
    for (const hash of decodeHashes(hashes, LIMITS.blocksRequested)) {
      const raw = chain.blocks.bytesOf(hash);
      if (raw !== undefined) yield raw;
    }
    return;
  }
  const end = startIndex + Math.min(limit === 0 ? LIMITS.blocksRequested : limit, LIMITS.blocksRequested);
  for (let height = startIndex; height < end; height++) {
    const node = chain.nodeAt(height);
    const raw = node === undefined ? undefined : chain.blocks.bytesOf(node.hash);
    if (raw === undefined) return;
    yield raw;
  }
}

/**
 * Returns the block's bytes, or undefined if they are corrupt on this disk. Peers then get the block from another node.
 */
export function intactBlock(chain: Pick<ChainService, 'blocks'>, hash: Hash): Buffer | undefined {
  return unlessDamaged(() => chain.blocks.bytesOf(hash));
}

/**
 * Responds to GetHeaders. If a stored header is corrupt, the whole request is declined. Given only the headers before
 * the corrupt one, the peer would conclude that we had overstated our chain work.
 */
export function answerWithHeaders(chain: ChainService, { locator, stopHash }: BodyOf<'getHeaders'>): Body {
  const stop = stopHash.length === 0 ? undefined : decodeHash(stopHash);
  const headers = unlessDamaged(() => serveHeaders(chain, decodeHashes(locator, LIMITS.locator), stop));
  if (headers === undefined) return { $case: 'unsupported', value: {} };
  return { $case: 'headers', value: { headers: headers.map((raw) => ({ raw })) } };
}
