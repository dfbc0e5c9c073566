// Everything that a peer may send or ask once it has been admitted, and the code that handles it. What a handler
// returns is sent back as the response. The messages are defined in proto/minichain/v1/peer.proto.
import { Injectable } from '@nestjs/common';
import { ChainService } from '../chain/chain.service.js';
import { BlockReceiver } from './block-receiver.js';
import { answerWithHeaders, serveBlocks } from './block-transfer/serve-blocks.js';
import { CompactBlocks } from './compact-blocks/compact-blocks.js';
import { Heartbeat } from './connections/heartbeat.js';
import { withinBudget } from './defence/within-budget.js';
import { Discovery } from './discovery.js';
import { EntryRelay } from './entry-relay.js';
import type { Peer } from './peer.js';
import { readNewBlock, readNewCompactBlock } from './protocol/announcement.js';
import { readGoodbye } from './protocol/farewell.js';
import type { Body, NeedsNoHandler } from './protocol/messages.js';
import { encodeTip } from './protocol/wire.js';
import type { HandlerTable } from './sessions/session.js';

@Injectable()
export class MessageHandlers {
  constructor(
    private readonly chain: ChainService,
    private readonly heartbeat: Heartbeat,
    private readonly discovery: Discovery,
    private readonly receiver: BlockReceiver,
    private readonly compactBlocks: CompactBlocks,
    private readonly entries: EntryRelay,
  ) {}

  of(peer: Peer): Handlers {
    const { chain, heartbeat, discovery, receiver, compactBlocks, entries } = this;
    return {
      // The session and other nodes
      ping: (message) => heartbeat.respond(peer, message),
      goodbye: (message) => void (peer.farewell = readGoodbye(message)),
      getPeers: () => ({ $case: 'peers', value: discovery.serve() }),
      peers: (message) => discovery.receive(peer, message),

      // New blocks
      newBlock: async (message) => ({ $case: 'verdict', value: await receiver.receive(peer, readNewBlock(message)) }),
      newCompactBlock: async (message) => ({
        $case: 'verdict',
        value: await receiver.receive(peer, readNewCompactBlock(peer, message)),
      }),
      getBlockEntries: (message) =>
        withinBudget(peer, () => ({ $case: 'blockEntries', value: compactBlocks.serveEntries(message) }), NO_ENTRIES),

      // A peer that catches up
      getChainLength: () => ({ $case: 'chainLength', value: { tip: encodeTip(chain.tip) } }),
      getHeaders: (message) => withinBudget(peer, () => answerWithHeaders(chain, message)),
      getBlocks: (message) =>
        withinBudget(peer, () => ({ $case: 'blocks', value: serveBlocks(chain, message) }), NO_BLOCKS),

      // Pending entries
      newTransactions: (message) => entries.receive(peer, message),
      getMempool: () => entries.serveIds(peer),
      getTransactions: (message) =>
        withinBudget(peer, () => ({ $case: 'transactions', value: entries.serveEntries(peer, message) })),
    };
  }
}

/** Sent if a request has waited too long. The peer would penalise us for a missing response, but not for an empty one. */
const NO_BLOCKS: Body = { $case: 'blocks', value: { blocks: [] } };
const NO_ENTRIES: Body = { $case: 'blockEntries', value: { entries: [] } };

/**
 * Makes the compiler require a handler for every other message. A forgotten handler would harm honest peers, because a
 * peer is penalised for sending a message that has no handler.
 */
type Handlers = Required<Omit<HandlerTable, NeedsNoHandler>>;
