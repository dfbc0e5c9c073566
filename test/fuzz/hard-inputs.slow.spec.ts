import { describe, expect, it } from 'vitest';
import { parseConfig } from '../../src/node/base/config/load-config.js';
import { ConfigError } from '../../src/node/base/config/node-config.js';
import { encodeVarint } from '../../src/consensus/codec.js';
import { encodeHeader } from '../../src/consensus/header.js';
import { isDialableFrom } from '../../src/node/core/peers/protocol/address.js';
import { decodeMessage, encodeMessage, type Body } from '../../src/node/core/peers/protocol/messages.js';
import { LIMITS, readWireBlock } from '../../src/node/core/peers/protocol/wire.js';
import { easyParams } from '../support/chain-builders.js';
import { rawDataBytes } from '../support/consensus.js';
import { runOne } from './fuzz.js';
import { cliTarget } from './cli-target.js';
import { finishNow } from '../../src/consensus/steps.js';

/**
 * These tests use inputs of the maximum allowed size, built to cause as much work as possible. They need no timing
 * assertions: quadratic code would take hours, and unbounded recursion would crash the process.
 */
const SIZE = LIMITS.messageBytes;

/** Returns `bytes` bytes that repeat the hex `pattern`. */
function filled(bytes: number, pattern: string): Buffer {
  return Buffer.alloc(bytes, Buffer.from(pattern, 'hex'));
}

/** Encodes a message whose body is field number `field` with the given content. */
function bodyOf(field: number, content: Buffer): Buffer {
  return Buffer.concat([varint(field * 8 + 2), varint(content.length), content]);
}

function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push((rest % 128) + 128);
  return Buffer.from([...bytes, rest]);
}

describe('a message of the maximum size', () => {
  it.each([
    ['addresses', 7],
    ['locator hashes', 10],
    ['headers', 11],
    ['block hashes', 12],
    ['blocks', 13],
    ['transactions', 15],
    ['ids', 19],
  ])('that is full of empty %s is rejected before they are allocated', (_, field) => {
    const bytes = bodyOf(field, filled(SIZE - 16, '0a00'));
    expect(() => decodeMessage(bytes)).toThrow(expect.objectContaining({ code: 'oversized-message' }));
  });

  it.each([
    ['bodies, each replacing the one before', filled(SIZE, '2200')],
    ['repeated message ids', filled(SIZE, '0801')],
    ['unknown fields', bodyOf(4, filled(SIZE - 16, '7801'))],
  ])('that is full of %s is rejected', (_, bytes) => {
    expect(() => decodeMessage(bytes)).toThrow(expect.objectContaining({ code: 'oversized-message' }));
  });

  it.each([
    ['nested groups', filled(SIZE, 'fb07')],
    ['nested groups inside a body', bodyOf(4, filled(SIZE - 16, 'fb07'))],
    ['the bytes of an unterminated varint', filled(SIZE, 'ff')],
    ['zeros', filled(SIZE, '00')],
  ])('that is full of %s is malformed', (_, bytes) => {
    expect(() => decodeMessage(bytes)).toThrow(expect.objectContaining({ code: 'malformed-message' }));
  });

  it('is accepted if it is legitimate, such as all ids of a full mempool', () => {
    const ids = Array<Buffer>(LIMITS.mempoolIds).fill(Buffer.alloc(32, 7));
    const body: Body = { $case: 'mempool', value: { ids } };
    expect(decodeMessage(encodeMessage({ id: 1, inReplyTo: 0, body })).body).toEqual(body);
  });
});

it('rejects an oversized block of tiny transactions before decoding them', () => {
  const transaction = rawDataBytes(0n, Buffer.alloc(0), Buffer.alloc(0));
  const count = Math.floor(SIZE / transaction.length) - 8;
  const transactions = Buffer.alloc(count * transaction.length, transaction);
  const bytes = Buffer.concat([encodeHeader(easyParams.genesis.header), encodeVarint(count), transactions]);
  expect(() => finishNow(readWireBlock(bytes))).toThrow(expect.objectContaining({ code: 'bad-blk-length' }));
  const largest = Buffer.concat([encodeHeader(easyParams.genesis.header), encodeVarint(0xffff_ffff), transactions]);
  const cut = largest.subarray(0, easyParams.maxBlockBytes);
  expect(() => finishNow(readWireBlock(cut))).toThrow(expect.objectContaining({ code: 'bad-blk-count' }));
});

it.each([':', '.', 'a.', '[', '[:', '1', '-'])('rejects a huge address that repeats %j', (text) => {
  for (const address of [text.repeat(SIZE / 4), `${text.repeat(SIZE / 4)}:9000`]) {
    expect(isDialableFrom(address, '10.0.0.1')).toBe(false);
  }
});

it.each([
  ['nested arrays', '['.repeat(1_000_000), 'a = '],
  ['nested tables', '{a='.repeat(300_000), 'a = '],
  ['a key of many parts', 'a.'.repeat(300_000), ''],
  ['a section of many parts', 'a.'.repeat(300_000), '['],
  ['an unterminated string', '"'.repeat(1_000_001), 'a = '],
  ['unknown keys', Array.from({ length: 10_000 }, (_, n) => `http_port${n} = 1`).join('\n'), '[node]\n'],
  ['unknown sections', Array.from({ length: 10_000 }, (_, n) => `[node${n}]`).join('\n'), ''],
  ['digits', '9'.repeat(1_000_000), 'a = '],
])('rejects a configuration file that consists of %s', (_, filling, before) => {
  expect(() => parseConfig({ toml: `${before}${filling}` })).toThrow(ConfigError);
});

it('rejects huge command-line arguments', async () => {
  const cli = cliTarget();
  for (const line of [
    `--${'x'.repeat(1_000_000)}`,
    'x'.repeat(1_000_000),
    `chain\0--limit\0${'9'.repeat(1_000_000)}`,
  ]) {
    expect(await runOne(cli, Buffer.from(line))).toBe('rejected');
  }
});
