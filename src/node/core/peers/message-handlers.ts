import type { ChainService } from '../chain/chain.service.js';
import { BlockDamagedError } from '../chain/store/block-damaged-error.js';
import { HEADER_BYTES } from '../../../consensus/header.js';
import type { CompactBlocks } from './compact-blocks/compact-blocks.js';
import type { Discovery } from './discovery.js';
import type { EntryGossip } from './entry-relay.js';
import type { BlockReceiver } from './block-receiver.js';
import { serveHeaders } from './header-sync.js';
import type { Serving } from './defence/budget.js';
import type { Body, BodyOf } from './protocol/messages.js';
import type { Peer } from './peer.js';
import { serveBlocks } from './block-transfer/serve-blocks.js';
import type { HandlerTable } from './sessions/session.js';
import { LIMITS, decodeHash, decodeHashes, encodeTip } from './protocol/wire.js';

/** Budget cost of one id, including its overhead in a message. */
const ID_BYTES = 64;

export interface MessageHandlersDeps {
  readonly chain: ChainService;
  readonly discovery: Discovery;
  readonly receiver: BlockReceiver;
  readonly entries: EntryGossip;
  readonly compactBlocks: CompactBlocks;
}

/** Messages that are only sent as responses or during the handshake. */
type Unhandled =
  | 'hello'
  | 'proof'
  | 'pong'
  | 'chainLength'
  | 'headers'
  | 'blocks'
  | 'transactions'
  | 'mempool'
  | 'receipt'
  | 'verdict';
/** Messages that Connections or a PeerExtension handles. */
type HandledElsewhere = 'ping' | 'goodbye' | 'votes' | 'presence';
/**
 * This type makes the compiler require a handler for every message that is not excluded here. A forgotten handler would
 * harm honest peers, because a peer is penalised for sending a message that has no handler.
 */
type Handlers = Required<Omit<HandlerTable, Unhandled | 'unsupported' | 'blockEntries' | HandledElsewhere>>;

/** Returns the handlers for all messages that a peer may send after the handshake. */
export function messageHandlers(peer: Peer, deps: MessageHandlersDeps): Handlers {
  const { chain, discovery, receiver, entries, compactBlocks } = deps;
  // The fallback for a request that waited too long for the peer's budget: send no response. The peer then retries or
  // asks another node.
  const none = (): undefined => {};
  return {
    getPeers: () => ({ $case: 'peers', value: discovery.serve() }),
    peers: (message) => discovery.receive(peer, message),
    getChainLength: () => ({ $case: 'chainLength', value: { tip: encodeTip(chain.tip) } }),
    getHeaders: (message) => peer.budget.answer(() => headersFor(chain, message), none),
    getBlocks: (message) => {
      // If the request waited too long, send an empty list. The peer would penalise us for a missing response, but not
      // for an empty one.
      const late = (): Body => ({ $case: 'blocks', value: { blocks: [] } });
      return peer.budget.answer(() => blocksFor(chain, message), late);
    },
    newBlock: async (message) => ({ $case: 'verdict', value: await receiver.receive(peer, message) }),
    newCompactBlock: async (message) => ({
      $case: 'verdict',
      value: await receiver.receiveCompact(peer, message),
    }),
    getBlockEntries: (message) => {
      const late = (): Body => ({ $case: 'blockEntries', value: { entries: [] } });
      return peer.budget.answer(() => blockEntriesFor(compactBlocks, message), late);
    },
    newTransactions: (message) => entries.receiveTransactions(peer, message),
    getTransactions: (message) => peer.budget.answer(() => entriesFor(peer, entries, message), none),
    getMempool: async () => {
      const bytes = entries.listedCount * ID_BYTES;
      const isAllowed = await peer.budget.answer(() => ({ answer: true, bytes }), none);
      return isAllowed === undefined ? undefined : { $case: 'mempool', value: await entries.serveMempool(peer) };
    },
  };
}

function headersFor(chain: ChainService, { locator, stopHash }: BodyOf<'getHeaders'>): Serving<Body> {
  const stop = stopHash.length === 0 ? undefined : decodeHash(stopHash);
  const hashes = decodeHashes(locator, LIMITS.locator);
  try {
    const headers = serveHeaders(chain, hashes, stop).map((raw) => ({ raw }));
    return { answer: { $case: 'headers', value: { headers } }, bytes: sizeOf(headers) };
  } catch (error) {
    if (!(error instanceof BlockDamagedError)) throw error;
    // A stored header is corrupt, so decline the whole request. If we sent only the headers before the corrupt one, the
    // peer would conclude that we had overstated our chain work.
    return { answer: { $case: 'unsupported', value: {} }, bytes: LIMITS.headers * HEADER_BYTES };
  }
}

function blocksFor(chain: ChainService, message: BodyOf<'getBlocks'>): Serving<Body> {
  const value = serveBlocks(chain, message);
  return { answer: { $case: 'blocks', value }, bytes: sizeOf(value.blocks) };
}

function blockEntriesFor(compactBlocks: CompactBlocks, message: BodyOf<'getBlockEntries'>): Serving<Body> {
  const value = compactBlocks.serveEntries(message);
  return { answer: { $case: 'blockEntries', value }, bytes: sizeOf(value.entries) };
}

function entriesFor(peer: Peer, entries: EntryGossip, message: BodyOf<'getTransactions'>): Serving<Body> {
  const value = entries.serveTransactions(peer, message);
  return { answer: { $case: 'transactions', value }, bytes: sizeOf(value.transactions) };
}

function sizeOf(items: readonly { readonly raw: Uint8Array }[]): number {
  return items.reduce((sum, { raw }) => sum + raw.length, 0);
}
