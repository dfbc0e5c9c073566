import { describe, expect, it } from 'vitest';
import {
  HEADER_BITS,
  MAINNET,
  acceptHeader,
  parseBitcoinBlock,
  parseBlockFile,
  readVector,
  readVectorText,
  treeOn,
  vectors,
  withFlippedBit,
  type BitcoinBlock,
} from '../../test/support/bitcoin.js';
import { brokenRule } from '../../test/support/rule-code.js';
import { findForkPoint, type BlockNode } from './block-tree.js';
import { checkProofOfWork } from './check-header.js';
import { hashFromBytes } from './codec.js';
import { isBetterTip, planReorg } from './fork-choice.js';
import { hash256 } from './hash.js';
import { HEADER_BYTES, decodeHeader, encodeHeader, hashHeader } from './header.js';
import { computeMerkleRoot } from './merkle.js';
import { decodeBits, isHashBelowTarget } from './target.js';

function expectMerkleRoot({ header, txids }: BitcoinBlock): void {
  expect(computeMerkleRoot(txids)).toEqual({ root: header.merkleRoot, mutated: false });
}

describe.skipIf(vectors.isMissing)(`Bitcoin's blocks${vectors.note}`, () => {
  it('1 to 255 form a chain and commit to their transactions', () => {
    const blocks = parseBlockFile(readVector('mainnet-1-255.blocks.blkfile'));
    const genesis = readVector('mainnet-0-8999.headers.bin').subarray(0, HEADER_BYTES);
    const tree = treeOn(genesis);
    for (const block of blocks) {
      tree.add(acceptHeader(block.headerBytes, tree));
      expectMerkleRoot(block);
    }
    const tip = tree.get(blocks.at(-1)!.hash)!;
    expect([blocks.length, tip.height]).toEqual([255, 255]);
    expect(blocks.filter(({ txids }) => txids.length > 1).length).toBeGreaterThan(0);
  });

  it('300,025 commits to 461 transactions, and its CVE-2012-2459 forgery is detected', () => {
    const block = parseBitcoinBlock(readVector('block300025.bin'));
    const listed = JSON.parse(readVectorText('block300025-txids.json')) as { hash: string; txids: string[] };
    expect(block.hash).toBe(listed.hash);
    expect(block.txids).toEqual(listed.txids);
    expect(block.txids.length).toBe(461);
    expectMerkleRoot(block);
    expect(brokenRule(() => checkProofOfWork(block.header, block.hash, MAINNET))).toBeUndefined();
    const forged = [...block.txids, block.txids.at(-1)!];
    expect(computeMerkleRoot(forged)).toEqual({ root: block.header.merkleRoot, mutated: true });
  });

  it('0 to 4 win the tie against the fork 3A, 4A, and lose to its third block, 5A', () => {
    const main = parseBlockFile(readVector('blk_0_to_4.dat'));
    const fork = ['blk_3A.dat', 'blk_4A.dat', 'blk_5A.dat'].flatMap((name) => parseBlockFile(readVector(name)));
    const tree = treeOn(main[0]!.headerBytes);
    let tip = tree.genesis;
    const history = [...main.slice(1), ...fork].map((block) => {
      const node = acceptHeader(block.headerBytes, tree);
      expectMerkleRoot(block);
      tree.add(node);
      if (!isBetterTip(node, tip)) return 'side';
      const plan = planReorg(tip, node);
      tip = node;
      return plan.disconnect.length === 0 ? 'extended' : 'reorganised';
    });
    expect(history).toEqual([...Array.from({ length: 4 }, () => 'extended'), 'side', 'side', 'reorganised']);
    const nodeOf = ({ hash }: BitcoinBlock): BlockNode => tree.get(hash)!;
    expect(tip).toBe(nodeOf(fork[2]!));
    expect([...tree.tips]).toEqual([nodeOf(main[4]!), tip]);
    expect(findForkPoint(nodeOf(main[4]!), tip)).toBe(nodeOf(main[2]!));
    expect(planReorg(nodeOf(main[4]!), tip)).toEqual({
      forkPoint: nodeOf(main[2]!),
      disconnect: [main[4]!, main[3]!].map(nodeOf),
      connect: fork.map(nodeOf),
    });
    // The fork has more work, so it wins regardless of arrival order.
    expect(isBetterTip(nodeOf(main[4]!), tip)).toBe(false);
  });

  it('5A is rejected while its parent is unknown', () => {
    const main = parseBlockFile(readVector('blk_0_to_4.dat'));
    const [block] = parseBlockFile(readVector('blk_5A.dat'));
    expect(brokenRule(() => acceptHeader(block!.headerBytes, treeOn(main[0]!.headerBytes)))).toBe('bad-prevblk');
  });

  it('0 to 4, 3A, 4A and 5A fail proof of work if any of their 640 header bits is flipped', () => {
    for (const name of ['blk_0_to_4.dat', 'blk_3A.dat', 'blk_4A.dat', 'blk_5A.dat']) {
      for (const { headerBytes } of parseBlockFile(readVector(name))) {
        for (let bit = 0; bit < HEADER_BITS; bit++) {
          const bytes = withFlippedBit(headerBytes, bit);
          const broken = brokenRule(() => checkProofOfWork(decodeHeader(bytes), hash256(bytes), MAINNET));
          if (broken !== 'high-hash') expect.fail(`bit ${bit} of a header in ${name}: ${broken}`);
        }
      }
    }
  });
});

describe.skipIf(vectors.isMissing)(`bitcoinjs-lib's fixtures${vectors.note}`, () => {
  interface Fixture {
    readonly description: string;
    readonly hex: string;
    readonly id: string;
    readonly version: number;
    readonly prevHash: string;
    readonly merkleRoot: string;
    readonly timestamp: number;
    readonly bits: number;
    readonly nonce: number;
    readonly valid: boolean;
  }

  interface Fixtures {
    readonly targets: { bits: string; expected: string }[];
    readonly valid: Fixture[];
    readonly invalid: { exception: string; hex: string }[];
  }

  const read = (): Fixtures => JSON.parse(readVectorText('bitcoinjs-block.json')) as Fixtures;
  /**
   * Converts a hash from the internal byte order, which the fixtures use, to the reversed order in which Bitcoin shows
   * it.
   */
  const shown = (hex: string): string => hashFromBytes(Buffer.from(hex, 'hex'));

  it('have the expected header fields, hashes, proof-of-work results and bodies', () => {
    const { valid } = read();
    expect(valid.length).toBe(8);
    for (const fixture of valid) {
      const bytes = Buffer.from(fixture.hex, 'hex');
      const headerBytes = bytes.subarray(0, HEADER_BYTES);
      const header = decodeHeader(headerBytes);
      expect(header).toEqual({
        version: fixture.version,
        previousHash: shown(fixture.prevHash),
        merkleRoot: shown(fixture.merkleRoot),
        time: fixture.timestamp,
        bits: fixture.bits,
        nonce: fixture.nonce,
      });
      expect(encodeHeader(header)).toEqual(headerBytes);
      expect(hashHeader(header)).toBe(fixture.id);
      expect(isHashBelowTarget(fixture.id, fixture.bits)).toBe(fixture.valid);
      if (bytes.length > HEADER_BYTES && fixture.description !== 'Headers + Coinbase') {
        expectMerkleRoot(parseBitcoinBlock(bytes));
      }
    }
  });

  it('decode to the expected targets', () => {
    const { targets } = read();
    expect(targets.length).toBe(6);
    for (const { bits, expected } of targets) {
      expect(decodeBits(Number(`0x${bits}`)).target).toBe(BigInt(`0x${expected}`));
    }
  });

  it('are rejected if they are truncated', () => {
    const { invalid } = read();
    expect(invalid.length).toBe(1);
    for (const { hex } of invalid) {
      expect(brokenRule(() => decodeHeader(Buffer.from(hex, 'hex')))).toBe('bad-header-encoding');
    }
  });

  it('commit to their transactions if they are whole blocks', () => {
    const blocks = JSON.parse(readVectorText('bitcoinjs-core-blocks.json')) as {
      id: string;
      transactions: number;
      hex: string;
    }[];
    expect(blocks.length).toBe(5);
    for (const { id, transactions, hex } of blocks) {
      const block = parseBitcoinBlock(Buffer.from(hex, 'hex'));
      expect([block.hash, block.txids.length]).toEqual([id, transactions]);
      expectMerkleRoot(block);
      expect(brokenRule(() => checkProofOfWork(block.header, block.hash, MAINNET))).toBeUndefined();
    }
  });
});
