import * as fc from 'fast-check';
import { readHello } from '../../src/node/core/peers/protocol/hello.js';
import { decodePositions } from '../../src/node/core/peers/compact-blocks/entry-positions.js';
import { PeerMessage } from '../../src/node/core/peers/generated/minichain/v1/peer.js';
import {
  LAST_BODY_FIELD,
  decodeMessage,
  encodeMessage,
  type Body,
} from '../../src/node/core/peers/protocol/messages.js';
import { SHORT_ID_BYTES } from '../../src/node/core/peers/compact-blocks/short-ids.js';
import {
  LIMITS,
  checkBlockCount,
  readWireBlock,
  decodeHash,
  decodeHashes,
  decodeHeaders,
} from '../../src/node/core/peers/protocol/wire.js';
import { decodeTip, decodeTransactions } from '../../src/node/core/peers/protocol/wire.js';
import { blocks, corrupted, headers, transactions, uint32, unicode } from '../support/arbitraries.js';
import { easyParams, genesisNode } from '../support/chain-builders.js';
import { encodeHeader } from '../../src/consensus/header.js';
import type { FuzzTarget } from './fuzz.js';
import { check, outcomeOf } from './outcome.js';
import { recordConversation } from './record.js';
import { finishNow } from '../../src/consensus/steps.js';

const genesis = genesisNode();

const bytes = (arbitrary: fc.Arbitrary<Uint8Array>): fc.Arbitrary<Buffer> =>
  arbitrary.map((value) => Buffer.from(value));
const hash = fc.oneof(
  { arbitrary: bytes(fc.uint8Array({ minLength: 32, maxLength: 32 })), weight: 4 },
  { arbitrary: bytes(fc.uint8Array({ maxLength: 40 })), weight: 1 },
);
const raw = (valid: fc.Arbitrary<Buffer>): fc.Arbitrary<{ raw: Buffer }> =>
  fc.oneof(valid, corrupted(valid)).map((value) => ({ raw: value }));
const many = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(item, { maxLength: 4 });
const rawBlocks = raw(blocks.map((block) => block.bytes));
const rawTransactions = many(raw(transactions.map((transaction) => transaction.bytes)));
const optional = <T>(arbitrary: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.option(arbitrary, { nil: undefined });
const tip = fc.option(fc.record({ length: uint32, chainWork: bytes(fc.uint8Array({ maxLength: 40 })), hash }), {
  nil: undefined,
});
const positions = bytes(fc.uint8Array({ maxLength: 3 }));
const hello = fc.record({
  protocolVersion: fc.oneof(fc.constant(1), uint32),
  genesisHash: fc.oneof(fc.constant(Buffer.from(genesis.hash, 'hex').reverse()), hash),
  nodeId: fc.oneof(unicode, fc.constant('them')),
  instanceNonce: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
  advertisedAddress: fc.oneof(unicode, fc.constantFrom(':9000', 'host:1', '[::1]:9', '0.0.0.0:1', ':99999')),
  tip,
  userAgent: unicode,
  features: many(fc.oneof(unicode, fc.constantFrom('unsupported', 'compact-blocks'))),
  publicKey: hash,
  nonce: hash,
});

/** Generates message bodies of every kind with arbitrary content. */
export const bodies: fc.Arbitrary<Body> = fc.oneof(
  hello.map((value): Body => ({ $case: 'hello', value })),
  bytes(fc.uint8Array({ maxLength: 70 })).map((signature): Body => ({ $case: 'proof', value: { signature } })),
  tip.map((value): Body => ({ $case: 'ping', value: { tip: value } })),
  tip.map((value): Body => ({ $case: 'pong', value: { tip: value } })),
  fc.constantFrom<Body>(
    { $case: 'getPeers', value: {} },
    { $case: 'getMempool', value: {} },
    { $case: 'getChainLength', value: {} },
    { $case: 'unsupported', value: {} },
  ),
  many(unicode).map((list): Body => ({ $case: 'peers', value: { peers: list.map((address) => ({ address })) } })),
  tip.map((value): Body => ({ $case: 'chainLength', value: { tip: value } })),
  fc.record({ locator: many(hash), stopHash: hash }).map((value): Body => ({ $case: 'getHeaders', value })),
  many(raw(headers.map(encodeHeader))).map((list): Body => ({ $case: 'headers', value: { headers: list } })),
  fc
    .record({ hashes: many(hash), startIndex: uint32, limit: uint32 })
    .map((value): Body => ({ $case: 'getBlocks', value })),
  many(rawBlocks).map((list): Body => ({ $case: 'blocks', value: { blocks: list } })),
  fc
    .record({ block: fc.option(rawBlocks, { nil: undefined }), tip })
    .map((value): Body => ({ $case: 'newBlock', value })),
  rawTransactions.map((list): Body => ({ $case: 'newTransactions', value: { transactions: list } })),
  many(hash).map((ids): Body => ({ $case: 'getTransactions', value: { ids } })),
  rawTransactions.map((list): Body => ({ $case: 'transactions', value: { transactions: list } })),
  many(hash).map((ids): Body => ({ $case: 'mempool', value: { ids } })),
  fc
    .record({
      header: optional(raw(headers.map(encodeHeader))),
      coinbase: optional(raw(transactions.map((transaction) => transaction.bytes))),
      shortIds: bytes(fc.uint8Array({ maxLength: 30 })),
      included: positions,
      entries: rawTransactions,
      tip,
    })
    .map((value): Body => ({ $case: 'newCompactBlock', value })),
  fc.record({ hash, wanted: positions }).map((value): Body => ({ $case: 'getBlockEntries', value })),
  rawTransactions.map((entries): Body => ({ $case: 'blockEntries', value: { entries } })),
  fc.record({ result: fc.nat(9), code: unicode, detail: unicode }).map((value): Body => ({ $case: 'verdict', value })),
  unicode.map((reason): Body => ({ $case: 'goodbye', value: { reason, detail: reason } })),
);

export const messages: fc.Arbitrary<Buffer> = fc
  .record({ id: fc.nat(5), inReplyTo: fc.nat(5), body: bodies })
  .map((message) => Buffer.from(encodeMessage(message)));

/** Protobuf tags of the body's cases, of unknown fields, and of groups, which can be nested. */
export const wireTokens = [...Array(LAST_BODY_FIELD + 2).keys()]
  .flatMap((field) =>
    [0, 2, 3, 4].map((type) => PeerMessage.encode({ id: field * 8 + type, inReplyTo: 0, body: undefined }).finish()),
  )
  .map((encoded) => Buffer.from(encoded.subarray(1)));

/** Fuzzes single messages, decoding every field as the message's handler would. */
export async function messageTarget(): Promise<FuzzTarget> {
  return {
    seeds: await recordConversation(),
    tokens: wireTokens,
    structured: fc.oneof(messages, corrupted(messages)),
    run: (input) =>
      outcomeOf(() => {
        const message = decodeMessage(input);
        if (message.body !== undefined) readBody(message.body);
        const again = decodeMessage(encodeMessage(message));
        check(again.body?.$case === message.body?.$case, 'a message changes its kind when it is encoded again');
      }),
  };
}

function readBody(body: Body): void {
  switch (body.$case) {
    case 'hello':
      readHello(body.value, easyParams, '10.0.0.1');
      return;
    case 'headers':
      decodeHeaders(body.value);
      return;
    case 'blocks':
      checkBlockCount(body.value.blocks.length);
      for (const { raw: block } of body.value.blocks) finishNow(readWireBlock(block));
      return;
    case 'transactions':
    case 'newTransactions':
      decodeTransactions(body.value);
      return;
    case 'ping':
    case 'pong':
    case 'chainLength':
    case 'newBlock':
      decodeTip(body.value.tip);
      return;
    case 'newCompactBlock':
      decodeTip(body.value.tip);
      decodePositions(body.value.included, body.value.shortIds.length / SHORT_ID_BYTES);
      return;
    case 'getBlockEntries':
      decodeHash(body.value.hash);
      decodePositions(body.value.wanted, 10);
      return;
    case 'getHeaders':
      decodeHashes(body.value.locator, LIMITS.locator);
      if (body.value.stopHash.length > 0) decodeHash(body.value.stopHash);
      return;
    case 'getBlocks':
      decodeHashes(body.value.hashes, LIMITS.blocksRequested);
      return;
    case 'getTransactions':
    case 'mempool':
      decodeHashes(body.value.ids, LIMITS.mempoolIds);
      return;
    default:
      return;
  }
}
