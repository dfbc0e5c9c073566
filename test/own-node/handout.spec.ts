// Reads the course's handout, and compares its examples, formulas and limits with the real node's.
import { compileFunction } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { linkHeader, type BlockNode } from '../../src/consensus/block-tree.js';
import { createBlock, type Block } from '../../src/consensus/block.js';
import { checkHeaderContext, checkProofOfWork } from '../../src/consensus/check-header.js';
import { encodeVarint, hashToBytes, type Hash } from '../../src/consensus/codec.js';
import { createCoinbase } from '../../src/consensus/coinbase.js';
import { hash256, sha256 } from '../../src/consensus/hash.js';
import { decodeHeader, encodeHeader, hashHeader, type BlockHeader } from '../../src/consensus/header.js';
import { computeMerkleRoot } from '../../src/consensus/merkle.js';
import { createParams } from '../../src/consensus/params.js';
import { calculateRetarget } from '../../src/consensus/retarget.js';
import { bitsOfDifficulty, isHashBelowTarget, targetOf, workOf } from '../../src/consensus/target.js';
import { decodeTransaction, type Transaction } from '../../src/consensus/transaction.js';
import { verifyBlock } from '../../src/consensus/verify-block.js';
import { LIMITS } from '../../src/node/core/peers/protocol/wire.js';
import { ASSIGNMENTS, handoutOf } from '../../src/playground/assignments/catalogue.js';
import { readLine, writeLine } from '../../src/playground/own-node/lines.js';
import { ANSWER_TO, isRequest, type Event, type Output, type Tip } from '../../src/playground/own-node/messages.js';

const HANDOUT = handoutOf('own-node', 'README.md').toString();
const NOW = 1_767_312_000;
const params = createParams({ network: 'course', difficulty: 2 });
const { genesis, limitBits } = params;

/** Returns the text of a stage, with single spaces. */
const stage = (number: number): string =>
  HANDOUT.split(/^## /m)
    .find((section) => section.startsWith(`Stage ${number}:`))!
    .replaceAll(/ +/g, ' ');
const find = (number: number, pattern: RegExp): string[] => pattern.exec(stage(number))!.slice(1);
const bytesOf = (hex: string): Buffer => Buffer.from(hex.replaceAll(' ', ''), 'hex');
const hexOf = (hash: Hash): string => hashToBytes(hash).toString('hex');
const short = (hash: Hash): string => `${hexOf(hash).slice(0, 8)}...`;

/** Each text must be in the stage, and must not be a part of a longer number there. */
function expectIn(number: number, ...texts: string[]): void {
  for (const text of texts)
    expect(stage(number)).toMatch(new RegExp(`(?<!\\w)${text.replaceAll(/[^\w ]/g, '\\$&')}(?!\\w)`));
}

function fieldsOf(header: BlockHeader): [name: string, from: number, to: number, hex: string][] {
  const sizes = { version: 4, parent: 32, root: 32, time: 4, bits: 4, nonce: 4 };
  let end = 0;
  return Object.entries(sizes).map(([name, size]) => {
    end += size;
    return [name, end - size, end - 1, encodeHeader(header).toString('hex', end - size, end)];
  });
}

function mine(parent: Block, time: number, transactions: Transaction[]): Block {
  const merkleRoot = computeMerkleRoot(transactions.map(({ id }) => id)).root;
  const header = { version: 1, previousHash: parent.hash, merkleRoot, time, bits: limitBits, nonce: 0 };
  while (!isHashBelowTarget(hashHeader(header), limitBits)) header.nonce++;
  return verifyBlock(createBlock(header, transactions), params);
}

function transactionsIn(number: number): Transaction[] {
  const lines = stage(number).matchAll(/^(?:coinbase )?(0[01](?: [\da-f]+\b)+)(?: and (\d+) zero bytes)?/gm);
  return [...lines].map(([, hex, zeros]) => decodeTransaction(bytesOf(hex + '00'.repeat(Number(zeros ?? 0)))));
}

/** Computes a formula of the handout, and checks that its result fits in a signed 64-bit integer. */
function compute(formula: string, values: Record<string, bigint>): bigint {
  const code = formula.replaceAll('^', '**').replaceAll("parent's ", '');
  const run = compileFunction(`return ${code.replaceAll(/\b\d\w*/g, '$&n')}`, Object.keys(values));
  const result = (run as (...values: bigint[]) => bigint)(...Object.values(values));
  expect(BigInt.asIntN(64, result)).toBe(result);
  return result;
}

const partsOf = (bits: number): { size: bigint; digits: bigint } => ({
  size: BigInt(bits >>> 24),
  digits: BigInt(bits & 0xffffff),
});
const MANY_BITS = [28, 29, 30, 31, 32].flatMap((size) =>
  [0x8000, 0xffff, 0x10000, 0x400000, 0x7fffff, ...Array.from({ length: 20 }, (_, i) => 0x8001 + i * 417_793)].map(
    (digits) => size * 2 ** 24 + digits,
  ),
);

// The handout shows only the header of A1.
const a1Fields = [...stage(4).matchAll(/^\w+ ([\da-f]+)$/gm)].map(([, hex]) => hex);
const a1 = createBlock(decodeHeader(bytesOf(a1Fields.join(''))), []);
const a2 = mine(a1, a1.header.time + 20, transactionsIn(6));
const CHAIN = [genesis, a1, a2];
const nodeAt = (height: number): BlockNode =>
  linkHeader(CHAIN[height]!.hash, CHAIN[height]!.header, height === 0 ? undefined : nodeAt(height - 1));
const tipAt = (height: number): Tip => ({
  length: height + 1,
  hash: hexOf(nodeAt(height).hash),
  chain_work: nodeAt(height).chainWork.toString(16).padStart(16, '0'),
});

describe("the handout's examples", () => {
  it('show the genesis, its hash and its work', () => {
    const { size, digits } = partsOf(limitBits);
    expect(HANDOUT).toContain(`The hash of no bytes starts with \`${hexOf(hash256(Buffer.of())).slice(0, 8)}\``);
    expect(HANDOUT).toContain(`\`00 b9 55 69\` are the number \`0x${genesis.header.time.toString(16)}\``);
    expectIn(
      1,
      ...fieldsOf(genesis.header).map(([name, from, to, hex]) => `bytes ${from} to ${to} ${name} ${hex}`),
      `from byte ${encodeHeader(genesis.header).length}`,
      `once ${sha256(encodeHeader(genesis.header)).toString('hex')}`,
      `the hash ${hexOf(genesis.hash)}`,
      `${fieldsOf(genesis.header)[4]![3]}: digits = 0x00${digits.toString(16)} = ${digits}, size = 0x${size.toString(16)} = ${size}`,
    );
    const [formula, result] = find(1, /^work = (.*) = (\d+)$/m);
    expect([compute(formula!, {}), BigInt(result!)]).toEqual([workOf(limitBits), workOf(limitBits)]);
    expect(formula).toContain(`- 1) / ${digits}`);
  });

  it('show a valid header A1, and its target', () => {
    checkProofOfWork(a1.header, a1.hash, params);
    checkHeaderContext(a1.header, a1.hash, nodeAt(0), params, NOW);
    expect(a1.header.previousHash).toBe(genesis.hash);
    expectIn(4, `its hash ${hexOf(a1.hash)}`, `would be \`${a1.hash.slice(0, 8)}`);
    expectIn(4, `length 2, the hash \`${short(a1.hash)}\` and the chain work ${nodeAt(1).chainWork}`);
    expectIn(5, `target ${targetOf(limitBits)!.toString(16).padStart(64, '0')}`, `reversed hash ${a1.hash}`);
    expectIn(5, `A1's time is ${a1.header.time}`, `the time of the genesis, ${genesis.header.time}`);
  });

  it('show the Merkle tree of A2, and the repeat that has the same root', () => {
    const [a, b, c] = a2.transactions.map(({ id }) => id) as [Hash, Hash, Hash];
    const rootOf = (...ids: Hash[]): string => hexOf(computeMerkleRoot(ids).root);
    expect(a2.transactions).toMatchObject([{ height: 2, miner: 'checker' }, { data: 'Hi' }, { data: 'Yo' }]);
    expectIn(
      6,
      `300 is \`${encodeVarint(300).toString('hex')}`,
      `${a2.bytes.toString('hex', 80, 81)} three transactions`,
      'height 2, by "checker"',
      `coinbase ${hexOf(a)}`,
      `"Hi" ${hexOf(b)}`,
      `"Yo" ${hexOf(c)}`,
      `hash(a b) ${rootOf(a, b)}`,
      `hash(c c) ${rootOf(c, c)}`,
      `hash(d e) ${hexOf(a2.header.merkleRoot)}`,
    );
    expectIn(7, `which is \`${rootOf(a, b, c, c).slice(0, 8)}`);
  });

  it('mine a valid block', () => {
    const coinbase = createCoinbase(1, 0n, 'ada');
    const { header } = mine(genesis, NOW, [coinbase]);
    const [version, , , time, bits] = fieldsOf(header).map((field) => field[3]);
    const tried = (nonce: number): string => `nonce ${nonce} ${hexOf(hashHeader({ ...header, nonce }))}`;
    expect(transactionsIn(12)).toEqual([coinbase]);
    expectIn(
      12,
      `the clock says ${NOW}`,
      `root ${hexOf(header.merkleRoot)}`,
      `header ${version} ${short(genesis.hash)} ${short(header.merkleRoot)} ${time} ${bits}`,
      `${tried(0)} no`,
      `${tried(1)} no`,
      `${tried(header.nonce)} yes: reversed, it starts with ${hashHeader(header).slice(0, 4)}`,
    );
  });

  it('add up the work of a fork', () => {
    const [two, three, four] = [2n, 3n, 4n].map((length) => length * workOf(limitBits));
    expectIn(13, `chain work ${three}. B1 has ${two} and B2 has ${three}`, `B3 has ${four}`);
  });

  it('retarget', () => {
    const bits = calculateRetarget(limitBits, 0, 3, { ...params, retargetInterval: 4 });
    const { size, digits } = partsOf(bits);
    const long = (partsOf(limitBits).digits * 65_536n * 10n) / 40n;
    expectIn(
      14,
      'The interval is 4 and the spacing is 10, so `wanted` is 40. Block 3 came only 3 seconds',
      `digits = 0xffff * 65536 * 10 / 40 = 0x${long.toString(16)}, size = ${size - 1n}`,
      `digits = 0x${digits.toString(16)}, size = ${size}`,
      `0x${bits.toString(16)}, which is ${fieldsOf({ ...a1.header, bits })[4]![3]} in the header`,
      `Its work is ${workOf(bits)}, not ${workOf(limitBits)}`,
    );
  });
});

describe("the handout's formulas", () => {
  it('give the real work and target', () => {
    const [work] = find(1, /^work = (.*digits)$/m);
    const [power] = find(5, /the target is `digits \* 2\^(.*?)`/);
    for (const bits of MANY_BITS) {
      expect(compute(work!, partsOf(bits))).toBe(workOf(bits));
      expect(partsOf(bits).digits << compute(power!, partsOf(bits))).toBe(targetOf(bits));
    }
  });

  it('give the real bits after a retarget', () => {
    const [least, most] = find(14, /^actual = .*, but at least (.*) and at most (.*)$/m) as [string, string];
    const [longDigits, longSize] = find(14, /^digits = (parent.*)\nsize = (.*)$/m) as [string, string];
    const [limit, divisor, step] = find(14, /^while digits > (\w+): divide digits by (\d+), and add (\d+) to size$/m);
    const [joined] = find(14, /^bits = (.*), but at most the bits of the genesis$/m) as [string];
    const rules = { limitBits: bitsOfDifficulty(1), retargetInterval: 7, targetSpacingSeconds: 10 };
    const wanted = 70n;
    expect(Number(limit)).toBe(0x7fffff);
    for (const bits of MANY_BITS.filter((each) => each <= rules.limitBits)) {
      for (const seconds of [-5, 17, 18, 35, 69, 70, 140, 279, 281]) {
        const [low, high] = [least, most].map((formula) => Number(compute(formula, { wanted })));
        const values = { ...partsOf(bits), wanted, actual: BigInt(Math.min(Math.max(seconds, low!), high!)) };
        let [digits, size] = [compute(longDigits, values), compute(longSize, values)];
        while (digits > BigInt(limit!)) [digits, size] = [digits / BigInt(divisor!), size + BigInt(step!)];
        const result = Math.min(Number(compute(joined, { digits, size })), rules.limitBits);
        expect(result).toBe(calculateRetarget(bits, 0, seconds, rules));
      }
    }
  });
});

it("the handout's limits are those of a real node", () => {
  const grouped = (limit: number): string => limit.toLocaleString('en');
  expectIn(2, `at most ${LIMITS.addresses}`);
  expectIn(5, `of the ${params.medianTimeSpan} blocks`, `your clock + ${params.maxFutureSeconds}`);
  expectIn(9, `at most ${LIMITS.headers}`, `reaches ${grouped(LIMITS.fullAnswerBytes)} bytes`);
  expectIn(10, `${LIMITS.blocksRequested} at most`);
  expectIn(
    11,
    `at most ${LIMITS.transactions} entries and ${grouped(LIMITS.transactionsBytes)} bytes`,
    `at most ${grouped(LIMITS.mempoolIds)}`,
    `reaches ${grouped(LIMITS.fullAnswerBytes)} bytes`,
  );
});

describe("the handout's lines", () => {
  const hashes = [...CHAIN.map(({ hash }) => hash), ...a2.transactions.map(({ id }) => id)].map(hexOf);
  const raws = [...CHAIN, ...a2.transactions].map(({ bytes }) => bytes.toString('hex'));

  /** Fills in what an example leaves out. Bytes that belong to no block of the examples are an error. */
  function completed(line: string): string {
    const known = [...hashes, ...(line.includes('"headers"') ? raws.map((raw) => raw.slice(0, 160)) : raws)];
    return line
      .replaceAll(/(?<!"chain_work":)"([\da-f]{8,})(\.\.\.)?"/g, (_, start: string, dots?: string) => {
        const whole = known.find((hex) => (dots ? hex.startsWith(start) : hex === start));
        expect(whole, start).toBeDefined();
        return `"${whole}"`;
      })
      .replaceAll('TIP', JSON.stringify(tipAt(0)));
  }

  function readEvent(line: string): Event {
    const { peer, ...rest } = JSON.parse(line) as { peer?: string } & Record<string, object>;
    const [kind, body] = Object.entries(rest).at(-1)!;
    if (['start', 'tick', 'hello'].includes(kind)) return { kind, peer, body } as Event;
    return readLine(`[${line}]`)[0] as Event;
  }

  function checkValues(message: Event | Output): void {
    if (!('body' in message) || !('tip' in message.body)) return;
    const { tip } = message.body;
    expect({ ...tip, chain_work: tip.chain_work.padStart(16, '0') }).toEqual(tipAt(tip.length - 1));
  }

  const exchanges = [...HANDOUT.matchAll(/^in +(.*)\nout +(.*)$/gm)].map(([, input, output]) => [input!, output!]);

  it('come in pairs, and show every kind of request', () => {
    expect(HANDOUT.match(/^(in|out) /gm)).toHaveLength(2 * exchanges.length);
    const kinds = exchanges.map(([input]) => readEvent(completed(input!)).kind);
    expect(kinds).toEqual(expect.arrayContaining(Object.keys(ANSWER_TO)));
  });

  it.each(exchanges)('have the right form and values: %s', (input, output) => {
    const [event, outputs] = [readEvent(completed(input)), readLine(completed(output))];
    expect(writeLine(event)).toBe(completed(input));
    for (const message of [event, ...outputs]) checkValues(message);
    const answers = outputs.filter((message) => 'inReplyTo' in message);
    const wanted = isRequest(event) ? [{ kind: ANSWER_TO[event.kind], peer: event.peer, inReplyTo: event.id }] : [];
    expect(answers).toMatchObject(wanted);
    // The node of the examples gives all its requests the id 1, and every node has the default port.
    for (const request of outputs.filter(isRequest)) expect(request.id).toBe(1);
    if ('inReplyTo' in event) expect(event.inReplyTo).toBe(1);
    expect(input + output).not.toMatch(/"\w+:(?!9091")/);
  });

  it('follow one clock and one set of rules', () => {
    const times = [...HANDOUT.matchAll(/"now":(\d+)/g)].map(([, now]) => Number(now) - NOW);
    expect(times).toEqual([1, 0, 5, 20]);
    expectIn(1, `"retarget_interval":${params.retargetInterval},"target_spacing":${params.targetSpacingSeconds}`);
  });
});

it('the handout names every starter, and links to no file outside its folder', () => {
  for (const { file } of ASSIGNMENTS['own-node'].starters) expect(HANDOUT).toMatch(new RegExp(`--mark "\\w+ ${file}"`));
  const anchors = [...HANDOUT.matchAll(/^#+ (.*)$/gm)].map(([, title]) => title!.toLowerCase().replaceAll(' ', '-'));
  const links = [...HANDOUT.matchAll(/\]\((?!https:)(.*?)\)/g)].map(([, link]) => link!);
  expect(links.filter((link) => !anchors.some((anchor) => link === `#${anchor}`))).toEqual([]);
});
