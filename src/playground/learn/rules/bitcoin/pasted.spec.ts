import { describe, expect, it } from 'vitest';
import { addTexts } from '../../../../common/text/texts.js';
import { encodeHeader } from '../../../../consensus/header.js';
import { readLanguage } from '../../../../page/language/language-folder.js';
import { headerSegments } from '../../../../page/proof/proof-bytes.js';
import { judgeHeader } from './check.js';
import { readPasted, reversedFields } from './pasted.js';
import { GENESIS_HEADER, HEADER_170, HEADER_840000 } from './real-blocks.js';

addTexts(readLanguage('en'));

function genesisWith(time: number, bits: number, nonce: number): string {
  return encodeHeader({ ...judgeHeader(GENESIS_HEADER).header, time, bits, nonce }).toString('hex');
}
const SIGNET = genesisWith(1598918400, 0x1e0377ae, 52613770);
const REGTEST = genesisWith(1296688602, 0x207fffff, 2);

function fieldsOf(hex: string, height: number): object {
  const { version, previousHash, merkleRoot, time, bits, nonce } = judgeHeader(hex).header;
  const parent = height > 0 && { previousblockhash: previousHash };
  return { height, version, merkleroot: merkleRoot, time, nonce, bits: bits.toString(16), ...parent };
}

describe('pasted text', () => {
  it.each([
    ` 0X${HEADER_170.toUpperCase()}\r\n`,
    HEADER_170.replaceAll(/.{32}/g, '$&\n'),
    HEADER_170.replaceAll(/../g, '0x$&\u00a0'),
    `"${HEADER_170}",\n`,
    `'0x${HEADER_170}'`,
    `“${HEADER_170}”`,
    JSON.stringify({ result: HEADER_170, error: null, id: 1 }),
  ])('may have spaces, line breaks, capitals, 0x, quotes and an envelope (%#)', (text) => {
    expect(readPasted(text)).toEqual({ kind: 'header', hex: HEADER_170 });
  });

  it.each([
    ['empty', ' \n'],
    ['notHex', 'block 170'],
    ['notHex', `${HEADER_170.slice(0, 10)}0x${HEADER_170.slice(10)}`],
    ['hash', judgeHeader(HEADER_170).hash],
    ['short', HEADER_170.slice(1)],
    ['long', `${HEADER_170}0`],
    ['badJson', '{"version": 1,'],
    ['badJson', '{"result":null,"error":{"code":-5,"message":"Block not found"},"id":1}'],
    ['badJson', '{"jsonrpc":"2.0","error":{"code":-5,"message":"Block not found"},"id":1}'],
  ])('is recognised as %s (%#)', (kind, text) => {
    expect(readPasted(text).kind).toBe(kind);
  });
});

describe('the JSON of getblockheader', () => {
  it.each([
    [0, GENESIS_HEADER],
    [840_000, HEADER_840000],
  ])('gives the header of block %d, also in an envelope or between prompts', (height, hex) => {
    const result = fieldsOf(hex, height);
    const printed = JSON.stringify(result, null, 2);
    for (const text of [printed, JSON.stringify({ result, error: null }), `$ bitcoin-cli\n${printed}\n$ `]) {
      expect(readPasted(text)).toEqual({ kind: 'header', hex });
    }
  });

  it.each([
    ['version', 2 ** 31],
    ['previousblockhash', undefined],
    ['merkleroot', 'z'.repeat(64)],
    ['time', 1.5],
    ['bits', '1d00ff'],
    ['nonce', -1],
  ])('is refused by name if its %s is %s', (field, value) => {
    const text = JSON.stringify({ ...fieldsOf(HEADER_170, 170), [field]: value });
    expect(readPasted(text)).toEqual({ kind: 'badField', field });
  });
});

describe('the JSON of an explorer', () => {
  const { version, previousHash, merkleRoot, time, bits, nonce } = judgeHeader(HEADER_170).header;
  const esplora = { version, previousblockhash: previousHash, merkle_root: merkleRoot, timestamp: time, bits, nonce };

  it.each([esplora, { ver: version, prev_block: previousHash, mrkl_root: merkleRoot, time, bits, nonce }])(
    'gives the header (%#)',
    (fields) => expect(readPasted(JSON.stringify(fields))).toEqual({ kind: 'header', hex: HEADER_170 }),
  );

  it('needs the parent even if it has no height, unless it is the genesis block', () => {
    const orphan = JSON.stringify({ ...esplora, previousblockhash: undefined });
    expect(readPasted(orphan)).toEqual({ kind: 'badField', field: 'previousblockhash' });
    const genesis = JSON.stringify({ ...fieldsOf(GENESIS_HEADER, 0), height: undefined, previousblockhash: null });
    expect(readPasted(genesis)).toEqual({ kind: 'header', hex: GENESIS_HEADER });
  });
});

describe('the byte order', () => {
  function reversed(hex: string, names: readonly string[]): string {
    const bytes = Buffer.from(hex, 'hex');
    for (const { name, from, to } of headerSegments()) if (names.includes(name)) bytes.subarray(from, to).reverse();
    return bytes.toString('hex');
  }
  const ALL = headerSegments().map(({ name }) => name);

  it.each([HEADER_170, HEADER_840000])('is found for every combination of fields (%#)', (hex) => {
    for (let combination = 0; combination < 2 ** ALL.length; combination++) {
      const names = ALL.filter((_, i) => combination & (1 << i));
      expect(reversedFields(reversed(hex, names))).toEqual(names);
    }
  });

  it('is found on test networks, and does not name a field of zeros', () => {
    expect(reversedFields(reversed(SIGNET, ALL))).toEqual(ALL.filter((name) => name !== 'previous hash'));
    expect(reversedFields(reversed(REGTEST, ALL))).toContain('bits');
  });

  it('is not blamed for a real header of a test network, or for a wrong nonce', () => {
    expect([SIGNET, REGTEST].map((hex) => judgeHeader(hex).result)).toEqual(['testNetwork', 'testNetwork']);
    const wrong = [0x1d00ffff, 0x207fffff].flatMap((bits) => [0, 1, 2, 3, 4, 5].map((n) => genesisWith(0, bits, n)));
    expect([SIGNET, REGTEST, ...wrong].flatMap((hex) => reversedFields(hex))).toEqual([]);
  });
});
