import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import { PeerMessage } from '../generated/minichain/v1/peer.js';
import type { Feature } from './features.js';

/** The body of a message: one of the oneof's cases with its value. */
export type Body = NonNullable<PeerMessage['body']>;
export type BodyCase = Body['$case'];
export type BodyOf<C extends BodyCase> = Extract<Body, { $case: C }>['value'];

/**
 * The name of a message type in metrics and rate limits: the `$case` of its body, or 'unknown' if this version does not
 * know the body.
 */
export type MessageKind = BodyCase | 'unknown';

/**
 * Limit on the number of fields in a message. The honest message with the most fields is a Mempool with
 * LIMITS.mempoolIds ids.
 */
const MAX_FIELDS = 60_000;
/** The smallest field consists of a tag and a length. */
const MIN_FIELD_BYTES = 2;
/** The range of PeerMessage field numbers whose bodies this version can decode. */
export const FIRST_BODY_FIELD = 3;
export const LAST_BODY_FIELD = 29;

/** The properties of one kind of message. The handlers are in message-handlers.ts. */
interface MessageFacts {
  /** The message is sent only to peers that announce this feature. */
  readonly feature?: Feature;
  /** The message has low priority, so all other messages are sent ahead of it. */
  readonly isBulk?: true;
  /**
   * Honest nodes rarely send this message, other than as a response to a request that is still open. All other
   * occurrences are rate-limited (see RARE_MESSAGES).
   */
  readonly isRare?: true;
}

/** All bodies in peer.proto. CONTRIBUTING.md lists what else to change when adding one. */
export const MESSAGES: Readonly<Record<BodyCase, MessageFacts>> = {
  hello: {},
  proof: {},
  ping: { isRare: true },
  pong: { isRare: true },
  getPeers: { isRare: true },
  peers: { isRare: true, isBulk: true },
  getChainLength: { isRare: true },
  chainLength: { isRare: true },
  getHeaders: {},
  headers: { isRare: true, isBulk: true },
  getBlocks: {},
  blocks: { isRare: true, isBulk: true },
  newBlock: {},
  newTransactions: {},
  getTransactions: {},
  transactions: { isRare: true, isBulk: true },
  getMempool: { isRare: true },
  mempool: { isRare: true, isBulk: true },
  // A verdict is the response to a block announcement. It is not marked `isRare`, because a busy node may receive all
  // its verdicts after the announcements have timed out, and late responses count as rare messages.
  verdict: {},
  goodbye: { isRare: true },
  // Sent only in response to a peer that uses a newer protocol feature.
  unsupported: { isRare: true },
  newCompactBlock: { feature: 'compact-blocks' },
  getBlockEntries: { feature: 'compact-blocks' },
  // This response needs no `feature`, because only a peer that supports 'compact-blocks' requests block entries.
  blockEntries: { isRare: true },
  votes: { feature: 'finality' },
  presence: { feature: 'proposer' },
  receipt: { feature: 'receipts' },
};

export function encodeMessage(message: PeerMessage): Uint8Array {
  return PeerMessage.encode(message).finish();
}

/** A peer's message is undecodable, or is one that no honest node would send. This is always the peer's fault. */
export class WireError extends Error {
  override readonly name = 'WireError';

  constructor(
    readonly code:
      | 'malformed-message'
      | 'unexpected-message'
      | 'wrong-proof'
      | 'oversized-message'
      | 'unrequested-data'
      | 'too-many-messages'
      | 'unproven-work'
      | 'stalling'
      | 'low-work-headers',
    message: string,
  ) {
    super(message);
  }
}

/**
 * Decodes a message. If `body` is undefined, the message is well formed but of a kind that this version does not know.
 * @throws WireError `malformed-message`, or `oversized-message` if it has more fields than any message needs.
 */
export function decodeMessage(bytes: Uint8Array): PeerMessage {
  try {
    if (bytes.length > MAX_FIELDS * MIN_FIELD_BYTES) checkFieldCount(bytes);
    return PeerMessage.decode(bytes);
  } catch (error) {
    if (error instanceof WireError) throw error;
    throw new WireError('malformed-message', `not a PeerMessage: ${(error as Error).message}`);
  }
}

/**
 * Rejects a message with too many fields, including those of its body, before any objects are allocated. An empty list
 * element takes two bytes on the wire but about a hundred in memory, so 8 MiB of them would take a gigabyte. Bodies of
 * unknown kinds are never decoded, so the limit on message size is enough for them.
 */
function checkFieldCount(bytes: Uint8Array): void {
  const reader = new BinaryReader(bytes);
  let fields = 0;
  const count = (): void => {
    if (++fields > MAX_FIELDS) throw new WireError('oversized-message', `more than ${MAX_FIELDS} fields in a message`);
  };
  while (reader.pos < reader.len) {
    count();
    const [field, type] = reader.tag();
    const isKnownBody = field >= FIRST_BODY_FIELD && field <= LAST_BODY_FIELD && type === WireType.LengthDelimited;
    if (!isKnownBody) reader.skip(type, field);
    else {
      const length = reader.uint32();
      for (const end = reader.pos + length; reader.pos < end;) {
        count();
        const [inner, innerType] = reader.tag();
        reader.skip(innerType, inner);
      }
    }
  }
}

/** The messages that message-handlers.ts leaves out: those of the handshake, responses, and those of a PeerExtension. */
export type NeedsNoHandler =
  | 'hello'
  | 'proof'
  | 'pong'
  | 'chainLength'
  | 'headers'
  | 'blocks'
  | 'blockEntries'
  | 'transactions'
  | 'mempool'
  | 'receipt'
  | 'verdict'
  | 'unsupported'
  | 'votes'
  | 'presence';
