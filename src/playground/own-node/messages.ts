// What a learner's node receives and sends: a part of peer.proto, with its field names, and with bytes in hex.
import { z } from 'zod';
import { parseAddress } from '../../node/base/config/address.js';
import { LIMITS } from '../../node/core/peers/protocol/wire.js';

export const RESULTS = ['RESULT_ACCEPTED', 'RESULT_DUPLICATE', 'RESULT_ORPHAN', 'RESULT_REJECTED'] as const;
export type Result = (typeof RESULTS)[number];

// The error of each schema completes the sentence "Expected ...".
const hex = (error: string, maxDigits = Infinity, minDigits = 2): z.ZodString =>
  z
    .string(error)
    .refine(({ length }) => length % 2 === 0 && length >= minDigits && length <= maxDigits, error)
    .refine((text) => !/[^\da-f]/i.test(text), error)
    .toLowerCase();
const object = <Shape extends z.ZodRawShape>(shape: Shape): z.ZodObject<Shape, z.core.$strict> =>
  z.strictObject(shape, `an object with ${Object.keys(shape).join(' and ') || 'no field'}`);
const list = <Item extends z.ZodType>(item: Item, max: number): z.ZodDefault<z.ZodArray<Item>> =>
  z.array(item, 'a list').max(max, `at most ${max} items`).default([]);

const FROM_ONE = 'a whole number from 1';
export const COUNT = z.uint32(FROM_ONE).min(1, FROM_ONE);
const AN_ADDRESS = 'an address such as "alice:9091"';
export const ADDRESS = z.string(AN_ADDRESS).refine(isAddress, AN_ADDRESS);
const TEXT = z.string('a text').transform(plain).default('');
const HASH = hex('a text of 64 hex digits', 64, 64);
const RAW = object({ raw: hex('a text with two hex digits for each byte') });
const TIP = object({ length: COUNT, hash: HASH, chain_work: hex('a text of 16 hex digits', 64) });

/** The lists have the limits of a real node, which bans a peer that exceeds them. */
export const BODIES = {
  ping: object({ tip: TIP }),
  pong: object({ tip: TIP }),
  get_peers: object({}),
  peers: object({ peers: list(object({ address: ADDRESS }), LIMITS.addresses) }),
  goodbye: object({ reason: TEXT }),
  new_block: object({ block: RAW, tip: TIP }),
  verdict: object({ result: z.enum(RESULTS, `one of ${RESULTS.join(', ')}`), code: TEXT }),
  get_headers: object({ locator: list(HASH, LIMITS.locator) }),
  headers: object({ headers: list(object({ raw: hex('a header of 160 hex digits', 160, 160) }), LIMITS.headers) }),
  get_blocks: object({ hashes: list(HASH, LIMITS.blocksRequested) }),
  blocks: object({ blocks: list(RAW, LIMITS.blocksRequested) }),
  new_transactions: object({ transactions: list(RAW, LIMITS.transactions) }),
  get_mempool: object({}),
  mempool: object({ ids: list(HASH, LIMITS.mempoolIds) }),
  get_transactions: object({ ids: list(HASH, LIMITS.transactions) }),
  transactions: object({ transactions: list(RAW, LIMITS.transactions) }),
};

export type Kind = keyof typeof BODIES;
export type Body<K extends Kind> = z.output<(typeof BODIES)[K]>;
export type Tip = z.output<typeof TIP>;

export const ANSWER_TO = {
  ping: 'pong',
  get_peers: 'peers',
  new_block: 'verdict',
  get_headers: 'headers',
  get_blocks: 'blocks',
  get_mempool: 'mempool',
  get_transactions: 'transactions',
} as const satisfies Partial<Record<Kind, Kind>>;
export type RequestKind = keyof typeof ANSWER_TO;

/** `peer` is the sender of an event, and the receiver of what the program sends. */
export type Message<K extends Kind = Kind> = {
  [Each in K]: {
    readonly kind: Each;
    readonly peer: string;
    readonly id?: number;
    readonly inReplyTo?: number;
    readonly body: Body<Each>;
  };
}[K];

export interface Start {
  readonly name: string;
  readonly now: number;
  /** The whole block. */
  readonly genesis: string;
  readonly addresses: readonly string[];
  readonly retarget_interval: number;
  readonly target_spacing: number;
}

/** What the program reads. */
export type Event =
  | Message
  | { readonly kind: 'start'; readonly body: Start }
  | { readonly kind: 'tick'; readonly body: { readonly now: number; readonly mine: boolean } }
  | {
      readonly kind: 'hello';
      readonly peer: string;
      readonly body: { readonly advertised_address: string; readonly tip: Tip };
    };

/** What the program prints. */
export type Output = Message | { readonly kind: 'dial'; readonly address: string };

export function isRequest(message: Event | Output): message is Message<RequestKind> {
  return Object.hasOwn(ANSWER_TO, message.kind);
}

/** Learners without a JSON library search a line for text, so no text in it may need an escape or look like JSON. */
export function plain(text: string): string {
  return text.slice(0, 200).replaceAll(/[^\w .:-]/g, ' ');
}

export function isAddress(text: string): boolean {
  return plain(text) === text && parseAddress(text) !== undefined;
}

/** Returns the answer of a peer that has nothing to offer but its tip. */
export function emptyAnswer(request: Message<RequestKind>, tip: Tip): Message {
  const kind = ANSWER_TO[request.kind];
  const fields = { pong: { tip }, verdict: { result: 'RESULT_ACCEPTED' } }[kind as string] ?? {};
  return { kind, peer: request.peer, inReplyTo: request.id, body: BODIES[kind].parse(fields) } as Message;
}
