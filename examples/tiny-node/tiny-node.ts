// A whole blockchain node, to be read from top to bottom. `npm run tiny-node` starts it.
//
// Computers that do not trust each other want to agree on one list of texts, called entries. They collect entries in
// blocks, and each block names the block before it, so the blocks form a chain. Anyone may add a block, but doing so
// takes a lot of computing. Every node checks every block, and follows the chain that took the most computing.
import { isUtf8 } from 'node:buffer';
import { hash as digest, randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setImmediate as letOthersRun } from 'node:timers/promises';
import { count, isSignedBy, joinNetwork, peers, say, settings } from './plumbing.ts';
import type { Message, Peer, Raw, Tip, Verdict } from './plumbing.ts';

// 1. Hashes and bytes
//
// Blocks and entries are named by their hashes. Nobody can find other bytes with the same hash, so the name also proves
// the content. As in Bitcoin, numbers are little-endian, and a hash is such a number: in hex, its bytes are reversed.

type Hash = string;
const NO_HASH: Hash = '0'.repeat(64);

const toHex = (bytes: Buffer): string => Buffer.from(bytes).reverse().toString('hex');
const toBytes = (hex: string): Buffer => Buffer.from(hex, 'hex').reverse();
const toNumber = (bytes: Buffer): bigint => BigInt(`0x${toHex(bytes)}`);
const sha256 = (bytes: Buffer | string): Buffer => digest('sha256', bytes, 'buffer');
const hashOf = (bytes: Buffer): Hash => toHex(sha256(sha256(bytes)));
const uint = (size: number, value: number): Buffer => toBytes(value.toString(16).padStart(2 * size, '0'));

/** Encodes a count or a length in 1, 3 or 5 bytes. */
function varint(value: number): Buffer {
  if (value < 0xfd) return uint(1, value);
  return value <= 0xffff ? Buffer.of(0xfd, ...uint(2, value)) : Buffer.of(0xfe, ...uint(4, value));
}

/** Its message is a code from the list of rules in src/consensus/README.md. */
class BrokenRule extends Error {}

function demand(condition: boolean, code: string): asserts condition {
  if (!condition) throw new BrokenRule(code);
}

class Reader {
  rest: Buffer;
  readonly #codeIfMalformed: string;

  constructor(bytes: Buffer, codeIfMalformed: string) {
    this.rest = bytes;
    this.#codeIfMalformed = codeIfMalformed;
  }

  take(size: number): Buffer {
    demand(size <= this.rest.length, this.#codeIfMalformed);
    const taken = this.rest.subarray(0, size);
    this.rest = this.rest.subarray(size);
    return taken;
  }

  uint(size: number): number {
    return Number(toNumber(this.take(size)));
  }

  /** Only the shortest form is valid. Otherwise one entry could be written in two ways, and would have two hashes. */
  varint(): number {
    const first = this.uint(1);
    if (first < 0xfd) return first;
    const value = this.uint(first === 0xfd ? 2 : 4);
    demand(varint(value)[0] === first, this.#codeIfMalformed);
    return value;
  }
}

// 2. Transactions
//
// A block holds transactions. The first one, the coinbase, names the block's maker, who is called its miner. The others
// are entries, with or without their author's signature. In Bitcoin they are payments, and the coinbase pays the miner.

type Fields =
  | { kind: 'coinbase'; height: number; extraNonce: Buffer; text: string }
  | { kind: 'plain'; salt: Buffer; text: string }
  | { kind: 'signed'; key: Buffer; signature: Buffer; text: string };
type Transaction = Fields & { id: Hash; raw: Buffer };

function readTransaction(reader: Reader): Transaction {
  const start = reader.rest;
  const fields = readFields(reader);
  const raw = start.subarray(0, start.length - reader.rest.length);
  return { ...fields, id: hashOf(raw), raw };
}

function readFields(reader: Reader): Fields {
  const kind = reader.uint(1);
  if (kind === 0)
    return { kind: 'coinbase', height: reader.uint(4), extraNonce: reader.take(8), text: readMiner(reader) };
  if (kind === 2) return { kind: 'signed', key: reader.take(32), signature: reader.take(64), text: readText(reader) };
  demand(kind === 1, 'bad-txn-kind');
  demand(reader.uint(8) < Date.UTC(10_000, 0), 'bad-txn-timestamp'); // The entry's time in ms, which we do not keep.
  return { kind: 'plain', salt: reader.take(reader.varint()), text: readText(reader) };
}

function readMiner(reader: Reader): string {
  const padded = reader.take(64);
  const [name = '', ...padding] = padded.toString().split('\0');
  demand(isUtf8(padded) && padding.join('') === '', 'bad-cb-miner');
  return name;
}

function readText(reader: Reader): string {
  const bytes = reader.take(reader.varint());
  demand(isUtf8(bytes), 'bad-txn-data-encoding');
  return bytes.toString();
}

function makeCoinbase(height: number, extraNonce: Buffer, miner: string): Buffer {
  return Buffer.concat([uint(1, 0), uint(4, height), extraNonce, Buffer.from(miner)], 77); // Pads with zeros.
}

/** The random salt gives equal texts different ids. Its size avoids a total of 64 bytes, which part 4 forbids. */
function makeEntry(text: string): Buffer {
  const data = Buffer.from(text);
  const salt = randomBytes(data.length === 37 ? 17 : 16); // The other fields take 27 bytes.
  return Buffer.concat([uint(1, 1), uint(8, Date.now()), varint(salt.length), salt, varint(data.length), data]);
}

function checkEntry(entry: Transaction): void {
  demand(entry.kind !== 'coinbase', 'bad-cb-multiple');
  if (entry.kind === 'plain') demand(entry.salt.length <= 32, 'bad-txn-salt');
  demand(entry.text !== '', 'bad-txn-data-empty');
  demand(Buffer.byteLength(entry.text) <= 16_384, 'bad-txn-data-length');
  if (entry.kind === 'signed') checkSignature(entry.text, entry.key, entry.signature);
}

// Ed25519 libraries disagree about a few odd keys and signatures, but nodes must not, so the rules forbid them. These
// numbers describe the curve, and you need not understand them.
const PRIME = 2n ** 255n - 19n;
const ORDER = 2n ** 252n + 27742317777372353535851937790883648493n;
const Y_OF_ORDER_8 = 0x7a03ac9277fdc74ec6cc392cfa53202a0f67100d760b3cba4fd84d3d706a17c7n;

function isSafePoint(point: Buffer): boolean {
  const y = toNumber(point) % 2n ** 255n;
  return y < PRIME && ![0n, 1n, PRIME - 1n, Y_OF_ORDER_8, PRIME - Y_OF_ORDER_8].includes(y);
}

function checkSignature(text: string, key: Buffer, signature: Buffer): void {
  demand(isSafePoint(key), 'bad-sig-key');
  demand(isSafePoint(signature.subarray(0, 32)) && toNumber(signature.subarray(32)) < ORDER, 'bad-sig-encoding');
  // These are the bytes that `ssh-keygen -Y sign` signs. The hash of the first block ties them to this network.
  const parts = [`minichain/${genesis.hash}`, '', 'sha512', digest('sha512', text, 'buffer')];
  const withLengths = parts.flatMap((part) => [uint(4, part.length).reverse(), Buffer.from(part)]);
  demand(isSignedBy(key, Buffer.concat([Buffer.from('SSHSIG'), ...withLengths]), signature), 'bad-sig');
}

// 3. Proof of work
//
// A block starts with a header of 80 bytes, whose hash is the block's name. That hash must be at most a number called
// the target. The only way to get such a hash is to try one value after another in the header's last field, the nonce.
// Finding a block therefore takes many hashes, which are its work, but checking it takes one.

interface Header {
  hash: Hash;
  parentHash: Hash;
  /** One hash of all the block's transactions. */
  merkleRoot: Hash;
  /** Seconds since 1970, by the miner's clock. */
  time: number;
  /** The target, as its size in bytes and its first three bytes: 0x1f00ffff is 0x00ffff and then 28 zero bytes. */
  bits: number;
}

function readHeader(raw: Buffer): Header {
  demand(raw.length >= 80, 'bad-header-encoding');
  return {
    hash: hashOf(raw.subarray(0, 80)),
    parentHash: toHex(raw.subarray(4, 36)), // The first four bytes are a version, which no rule looks at.
    merkleRoot: toHex(raw.subarray(36, 68)),
    time: raw.readUInt32LE(68),
    bits: raw.readUInt32LE(72),
  };
}

const targetOf = (bits: number): bigint => (BigInt(bits & 0x7f_ffff) << BigInt(8 * (bits >>> 24))) >> 24n;
const meetsTarget = ({ hash, bits }: Header): boolean => BigInt(`0x${hash}`) <= targetOf(bits);
/** The average number of tries that meeting the target takes. */
const workOf = (bits: number): bigint => 2n ** 256n / (targetOf(bits) + 1n);

function bitsOf(target: bigint): number {
  const size = Math.floor(target.toString(2).length / 8) + 1;
  return size * 2 ** 24 + Number((target << 24n) >> BigInt(8 * size));
}

/** The first target, and the easiest allowed. At difficulty 4, a hash must start with at least four zeros in hex. */
const EASIEST_BITS = bitsOf(16n ** BigInt(64 - settings.difficulty) - 1n);

function checkProofOfWork(header: Header): void {
  const isNegative = (header.bits & 0x80_0000) !== 0; // Bitcoin's format has a sign bit, which must not be set.
  demand(!isNegative && targetOf(header.bits) <= targetOf(EASIEST_BITS) && meetsTarget(header), 'high-hash');
}

// 4. Blocks
//
// A header contains the hash of its parent block and a hash of its own transactions. Changing an old entry would thus
// change the hash of its block and of every later one, and all their work would have to be done again.

interface Block extends Header {
  raw: Buffer;
  transactions: Transaction[];
  parent: Block | undefined;
  /** The number of blocks before this one. */
  height: number;
  /** The work of this block and of all those before it. */
  chainWork: bigint;
}

const MAX_BLOCK_BYTES = 2 ** 20;
const MAX_TRANSACTIONS = 10_000;
const MAX_FUTURE_SECONDS = 7200;
const MEDIAN_SPAN = 11;
const nowSeconds = (): number => Math.floor(Date.now() / 1000);

/** Hashes the ids in pairs, then those hashes in pairs, and so on until one is left. This is a Merkle tree. */
function merkleRootOf(row: Hash[]): Hash {
  if (row.length <= 1) return row[0] ?? NO_HASH;
  const above: Hash[] = [];
  for (let i = 0; i < row.length; i += 2) {
    const [left = NO_HASH, right] = row.slice(i, i + 2);
    // A last hash without a partner is paired with itself. A forger could use that: a b c c has the root of a b c.
    demand(left !== right, 'bad-txns-duplicate');
    above.push(hashOf(Buffer.concat([toBytes(left), toBytes(right ?? left)])));
  }
  return merkleRootOf(above);
}

/** Returns the bytes of a block whose nonce is still 0. */
function makeBlock(parentHash: Hash, time: number, bits: number, transactions: Buffer[]): Buffer {
  const merkleRoot = merkleRootOf(transactions.map(hashOf));
  const header = [uint(4, 1), toBytes(parentHash), toBytes(merkleRoot), uint(4, time), uint(4, bits), uint(4, 0)];
  return Buffer.concat([...header, varint(transactions.length), ...transactions]);
}

/** Decodes a block, and makes sure that its transactions are the ones that its miner hashed. */
function readBlock(raw: Buffer, parent: Block | undefined): Block {
  const header = readHeader(raw);
  const reader = new Reader(raw.subarray(80), 'bad-blk-encoding');
  const count = reader.varint();
  demand(count <= MAX_TRANSACTIONS, 'bad-blk-count');
  const transactions = Array.from({ length: count }, () => readTransaction(reader));
  demand(reader.rest.length === 0, 'bad-blk-encoding');
  demand(merkleRootOf(transactions.map(({ id }) => id)) === header.merkleRoot, 'bad-txnmrklroot');
  // A transaction of 64 bytes could pass for a pair of hashes in the Merkle tree.
  for (const transaction of transactions) demand(transaction.raw.length !== 64, 'bad-txn-64-bytes');
  const height = parent ? parent.height + 1 : 0;
  return { ...header, raw, transactions, parent, height, chainWork: (parent?.chainWork ?? 0n) + workOf(header.bits) };
}

/** Yields the block, its parent, and so on. */
function* ancestry(last: Block): Generator<Block, undefined> {
  for (let block: Block | undefined = last; block; block = block.parent) yield block;
}

/** A network may adjust its target: down (harder) if blocks came too fast, and up (easier) if they came too slowly. */
function nextBits(parent: Block): number {
  const { retargetInterval, targetSpacing } = settings;
  if (retargetInterval === 0 || (parent.height + 1) % retargetInterval !== 0) return parent.bits;
  const first = [...ancestry(parent).take(retargetInterval)].at(-1) ?? parent;
  const intended = retargetInterval * targetSpacing;
  const actual = Math.min(Math.max(parent.time - first.time, Math.floor(intended / 4)), intended * 4);
  const target = (targetOf(parent.bits) * BigInt(actual)) / BigInt(intended);
  return target < targetOf(EASIEST_BITS) ? bitsOf(target) : EASIEST_BITS;
}

/** Miners' clocks disagree, so a block may be older than its parent. It must be later than the recent median. */
function earliestTime(parent: Block): number {
  const times = Array.from(ancestry(parent).take(MEDIAN_SPAN), ({ time }) => time).sort((a, b) => a - b);
  const median = times[Math.floor(times.length / 2)] ?? parent.time;
  return median + 1;
}

/** For each transaction's id, the valid blocks that contain it. Rival blocks often contain the same entry. */
const blocksWith = new Map<Hash, Block[]>();

function isInChain(id: Hash, last: Block): boolean {
  const leadsToLast = (block: Block): boolean => ancestry(last).find(({ height }) => height <= block.height) === block;
  return blocksWith.get(id)?.some(leadsToLast) ?? false;
}

/** Every node runs these checks on every block. That is why no node needs to trust another. */
function checkBlock(block: Block, parent: Block): void {
  demand(block.bits === nextBits(parent), 'bad-diffbits');
  demand(block.time >= earliestTime(parent), 'time-too-old');
  demand(block.time <= nowSeconds() + MAX_FUTURE_SECONDS, 'time-too-new');
  demand(block.raw.length <= MAX_BLOCK_BYTES, 'bad-blk-length');
  const [coinbase, ...entries] = block.transactions;
  demand(coinbase?.kind === 'coinbase', 'bad-cb-missing');
  for (const entry of entries) checkEntry(entry);
  demand(coinbase.height === block.height, 'bad-cb-height');
  // Bitcoin refuses to spend a coin twice. The counterpart here is to store an entry twice.
  const ids = block.transactions.map(({ id }) => id);
  demand(new Set(ids).size === ids.length && !ids.some((id) => isInChain(id, parent)), 'txn-already-in-chain');
}

/** The first block is not mined. Each node computes it from the rules, so a node with other rules gets another one. */
function makeGenesis(): Block {
  const { network, retargetInterval, targetSpacing } = settings;
  const ruleSet = 3;
  const limits = [MEDIAN_SPAN, MAX_FUTURE_SECONDS, MAX_BLOCK_BYTES];
  const rules = JSON.stringify([ruleSet, network, EASIEST_BITS, retargetInterval, targetSpacing, ...limits]);
  const coinbase = makeCoinbase(0, sha256(rules).subarray(0, 8), network);
  return readBlock(makeBlock(NO_HASH, Date.UTC(2026, 0) / 1000, EASIEST_BITS, [coinbase]), undefined);
}

// 5. The chain
//
// Two miners may extend the same block, so the blocks form a tree, and its branches disagree. This is a fork. Nobody
// votes and nobody leads. Nodes come to agree because each of them follows the branch with the most work.

const genesis = makeGenesis();
const blocks = new Map<Hash, Block>([[genesis.hash, genesis]]);
const invalid = new Set<Hash>();
/** The branch that we follow, by height, and its last block. */
const chain: Block[] = [genesis];
let tip = genesis;
/** The entries that wait for a block. */
const mempool = new Map<Hash, Transaction>();

const isFollowed = (block: Block): boolean => chain[block.height] === block;

/**
 * Work counts, and not height: by faking times, a miner can keep a branch's target easy and make many cheap blocks.
 * On a tie we stay with the branch that we saw first, until the next block decides.
 */
function isBetterThanTip(block: Block): boolean {
  return block.chainWork > tip.chainWork;
}

/** An orphan is a block whose parent we lack. We drop it, and part 7 fetches both. */
function acceptBlock(raw: Buffer): 'ACCEPTED' | 'DUPLICATE' | 'ORPHAN' {
  const header = readHeader(raw);
  if (blocks.has(header.hash)) return 'DUPLICATE';
  checkProofOfWork(header);
  const parent = blocks.get(header.parentHash);
  if (!parent && !invalid.has(header.parentHash)) return 'ORPHAN';
  // A failure here does not make the hash invalid. Anyone can put false transactions behind an honest header.
  const block = readBlock(raw, parent);
  try {
    demand(parent !== undefined, 'bad-prevblk'); // The child of an invalid block is invalid.
    checkBlock(block, parent);
  } catch (error) {
    // A block from the future may become valid later.
    if (error instanceof BrokenRule && error.message !== 'time-too-new') invalid.add(block.hash);
    throw error;
  }
  blocks.set(block.hash, block);
  for (const { id } of block.transactions) blocksWith.set(id, [...(blocksWith.get(id) ?? []), block]);
  if (isBetterThanTip(block)) switchTo(block);
  return 'ACCEPTED';
}

/** Usually this appends one block. If the new tip is on another branch, our blocks since the fork are undone first. */
function switchTo(newTip: Block): void {
  const fork = ancestry(newTip).find(isFollowed) ?? genesis;
  const undone = chain.splice(fork.height + 1);
  const added = [...ancestry(newTip).take(newTip.height - fork.height)].reverse();
  for (const block of added) {
    chain.push(block);
    for (const { id } of block.transactions) mempool.delete(id);
  }
  tip = newTip;
  if (undone.length === 0) return;
  say(`Another branch wins. Undid ${count(undone.length, 'block', 'blocks')} after block ${fork.height}.`);
  // The entries of the losing branch are not lost. Unless the winner has them too, they wait for a block again.
  const entries = undone.flatMap(({ transactions }) => transactions.slice(1));
  receiveEntries(entries, 'the losing branch');
}

// 6. Gossip
//
// A node is connected to a few others, its peers. It passes on whatever is both new and valid. News thus reaches every
// node and then stops, and a lie gets no further than the liar's peers.

// A real node bans a peer whose messages exceed these limits.
const MAX_HEADERS = 2000;
const MAX_BLOCKS_REQUESTED = 512;
const MAX_ENTRIES_SENT = 2000;
const MAX_MEMPOOL_IDS = 50_000;

/** Returns as many of the first items as belong in one message. It is full at 1 MiB, and so stays within 2 MiB. */
function oneMessageOf(items: Raw[], maxCount: number): Raw[] {
  const taken: Raw[] = [];
  let bytes = 0;
  for (const { raw } of items.slice(0, maxCount)) {
    if (bytes < 2 ** 20) taken.push({ raw });
    bytes += raw.length;
  }
  return taken;
}

/** Real nodes read the work to decide whether to fetch our branch. We read only the hash of a peer's tip. */
function ourTip(): Tip {
  const work = tip.chainWork.toString(16);
  const chainWork = Buffer.from(work.length % 2 === 0 ? work : `0${work}`, 'hex');
  return { length: chain.length, chainWork, hash: toBytes(tip.hash) };
}

/** Reports a broken rule, and returns its code. Any other error is a bug, and is thrown again. */
function refuse(what: string, error: unknown): string {
  if (!(error instanceof BrokenRule)) throw error;
  say(`Refused ${what}: it breaks the rule ${error.message}.`);
  return error.message;
}

function tellPeers(message: Message, except?: Peer): void {
  for (const peer of peers.values()) if (peer !== except) peer.send(message);
}

function announceTip(except?: Peer): void {
  const { height, hash, transactions } = tip;
  const entries = count(transactions.length - 1, 'entry', 'entries');
  say(`The tip is now block ${height} (${hash.slice(0, 12)}) by ${transactions[0]?.text}, with ${entries}.`);
  tellPeers({ newBlock: { block: { raw: tip.raw }, tip: ourTip() } }, except);
}

function receiveBlock(raw: Buffer, sender?: Peer): Verdict {
  const oldTip = tip;
  try {
    const result = acceptBlock(raw);
    if (tip !== oldTip) announceTip(sender);
    else if (result === 'ACCEPTED') say('Kept a block on another branch, which does not beat ours.');
    return { result: `RESULT_${result}` };
  } catch (error) {
    return { result: 'RESULT_REJECTED', code: refuse(`a block from ${sender?.name ?? 'our own miner'}`, error) };
  }
}

function receiveEntries(received: Raw[], source: string, sender?: Peer): void {
  const added: Transaction[] = [];
  for (const { raw } of received) {
    try {
      const reader = new Reader(raw, 'bad-txn-encoding');
      const entry = readTransaction(reader);
      demand(reader.rest.length === 0, 'bad-txn-encoding');
      demand(raw.length !== 64, 'bad-txn-64-bytes');
      if (mempool.has(entry.id) || blocksWith.get(entry.id)?.some(isFollowed)) continue;
      checkEntry(entry);
      mempool.set(entry.id, entry);
      added.push(entry);
    } catch (error) {
      refuse(`an entry from ${source}`, error);
    }
  }
  if (added.length > 3) say(`${added.length} entries from ${source} wait for a block.`);
  else for (const { text } of added) say(`An entry from ${source} waits for a block: "${text}"`);
  while (added.length > 0) {
    const transactions = oneMessageOf(added, MAX_ENTRIES_SENT);
    added.splice(0, transactions.length);
    tellPeers({ newTransactions: { transactions } }, sender);
  }
}

// 7. Catching up
//
// Gossip misses a node that is new or was cut off. So peers keep telling each other their tips, and a node that hears
// of an unknown tip asks for the blocks that lead to it. Those blocks pass the same checks as any others.

const catchingUpWith = new Set<Peer>();

/** Our blocks 0, 1, 3, 7, 15... below the tip. The first of them that a peer also follows shows it where we differ. */
function locator(): Buffer[] {
  const sample: Block[] = [];
  for (let step = 1; step <= tip.height; step *= 2) sample.push(chain.at(-step) ?? genesis);
  return [...sample, genesis].map(({ hash }) => toBytes(hash));
}

async function catchUp(peer: Peer, theirTip: Tip): Promise<void> {
  const theirHash = toHex(theirTip.hash);
  if (blocks.has(theirHash) || invalid.has(theirHash) || catchingUpWith.has(peer)) return;
  catchingUpWith.add(peer);
  const oldTip = tip;
  try {
    await fetchBranch(peer);
  } catch (error) {
    refuse(`a block from ${peer.name}`, error);
  } finally {
    catchingUpWith.delete(peer);
    if (tip !== oldTip) announceTip(peer);
  }
}

async function fetchBranch(peer: Peer): Promise<void> {
  let reached: Buffer[] = [];
  for (;;) {
    const { headers } = await peer.ask({ getHeaders: { locator: [...reached, ...locator()] } }, 'headers');
    if (headers.length === 0) return;
    const hashes = headers.map(({ raw }) => hashOf(raw));
    const missing = (): Hash[] => hashes.filter((hash) => !blocks.has(hash));
    const total = missing().length;
    if (total > 0) say(`Fetching ${count(total, 'block', 'blocks')} from ${peer.name}.`);
    while (missing().length > 0) {
      const wanted = missing().slice(0, MAX_BLOCKS_REQUESTED).map(toBytes);
      const answer = await peer.ask({ getBlocks: { hashes: wanted } }, 'blocks');
      if (answer.blocks.length === 0) return; // The peer is busy. Its next ping makes us try again.
      for (const { raw } of answer.blocks) if (acceptBlock(raw) === 'ORPHAN') return;
    }
    reached = hashes.slice(-1).map(toBytes);
  }
}

// 8. Answering
//
// All nodes are equal, so we answer the same questions that we ask.

function answer(message: Message, peer: Peer): Message {
  const { ping, getPeers, newBlock, newTransactions, getHeaders, getBlocks, getMempool, getTransactions } = message;
  if (ping) return { pong: { tip: ourTip() } };
  if (getPeers) return { peers: { peers: [] } };
  if (newBlock) return { verdict: receiveBlock(newBlock.block.raw, peer) };
  if (newTransactions) receiveEntries(newTransactions.transactions, peer.name, peer);
  if (getHeaders) return { headers: { headers: headersAfter(getHeaders.locator) } };
  if (getBlocks) return { blocks: { blocks: oneMessageOf(lookUp(getBlocks.hashes, blocks), MAX_BLOCKS_REQUESTED) } };
  if (getMempool) return { mempool: { ids: Array.from(mempool.keys().take(MAX_MEMPOOL_IDS), toBytes) } };
  if (getTransactions) {
    return { transactions: { transactions: oneMessageOf(lookUp(getTransactions.ids, mempool), MAX_ENTRIES_SENT) } };
  }
  return { unsupported: {} }; // Sent only if the peer expects an answer.
}

function lookUp<T>(hashes: Buffer[], store: Map<Hash, T>): T[] {
  return hashes.flatMap((hash) => store.get(toHex(hash)) ?? []);
}

function headersAfter(theirLocator: Buffer[]): Raw[] {
  const shared = lookUp(theirLocator, blocks).find(isFollowed) ?? genesis;
  const next = chain.slice(shared.height + 1, shared.height + 1 + MAX_HEADERS);
  return next.map(({ raw }) => ({ raw: raw.subarray(0, 80) }));
}

// 9. Mining
//
// A miner puts the waiting entries in a block on its tip, and tries nonces. It is a lottery: each try has the same small
// chance, so nothing is lost by starting again with a newer tip or more entries.

function makeCandidate(): Buffer {
  // The coinbase's random bytes give each candidate a new Merkle root, so no try is ever repeated.
  const coinbase = makeCoinbase(tip.height + 1, randomBytes(8), settings.name);
  const transactions = [coinbase];
  let bytes = 80 + varint(MAX_TRANSACTIONS).length + coinbase.length;
  for (const { raw } of mempool.values().take(MAX_TRANSACTIONS - 1)) {
    bytes += raw.length;
    if (bytes <= MAX_BLOCK_BYTES) transactions.push(raw);
  }
  return makeBlock(tip.hash, Math.max(nowSeconds(), earliestTime(tip)), nextBits(tip), transactions);
}

async function mineBlock(): Promise<void> {
  for (let tries = 1; ;) {
    await letOthersRun(); // Peers get their answers between two candidates.
    const raw = makeCandidate();
    for (let nonce = 0; nonce < 5000; nonce++, tries++) {
      raw.writeUInt32LE(nonce, 76);
      if (!meetsTarget(readHeader(raw))) continue;
      say(`Mined a block in ${count(tries, 'try', 'tries')}.`);
      receiveBlock(raw);
      return;
    }
  }
}

// 10. Running

const HELP = 'Type a text to post it as an entry, or /mine or /mine 3 to mine. Ctrl-C stops.';
say(`This is ${settings.name}, a node of the network "${settings.network}".`, HELP);

joinNetwork({ genesisHash: toBytes(genesis.hash), ourTip, answer, onTip: catchUp });

async function mine(blockCount: number): Promise<void> {
  say(`Mining. A block takes ${workOf(nextBits(tip))} tries on average.`);
  for (let mined = 0; mined < blockCount; mined++) await mineBlock();
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const command = /^\/mine(?: +(\d+))? *$/.exec(line);
  if (command) void mine(Number(command[1] ?? 1));
  else if (line === '' || line.startsWith('/')) say(HELP);
  else receiveEntries([{ raw: makeEntry(line) }], 'you');
});
