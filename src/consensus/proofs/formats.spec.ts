import { describe, expect, it } from 'vitest';
import { ProofChain } from '../../../test/support/proof-rig.js';
import { ProofError } from './proof-error.js';
import { readProofFile } from './formats.js';

const chain = ProofChain.mine(2, (height) => [`entry ${height}`]);
const [json, ots, block] = [JSON.stringify(chain.json(1, 1)), chain.ots(1, 1), chain.merkleBlock(1, 1)];
const digits = block.toString('hex');

describe('a proof as programs save it', () => {
  it.each([
    ['a merkleblock', block, 'merkleblock'],
    ['its digits', Buffer.from(digits), 'merkleblock'],
    ['its digits with a line break of Windows', Buffer.from(`${digits}\r\n`), 'merkleblock'],
    ['its digits in capitals', Buffer.from(digits.toUpperCase()), 'merkleblock'],
    ['its digits in lines', Buffer.from(digits.replace(/.{76}/g, '$&\n')), 'merkleblock'],
    ['its digits with a byte order mark', Buffer.from(`\ufeff${digits}`), 'merkleblock'],
    ['its digits in UTF-16', Buffer.from(`\ufeff${digits}\r\n`, 'utf16le'), 'merkleblock'],
    ['its digits in quotes', Buffer.from(`"${digits}"\n`), 'merkleblock'],
    ['its digits after 0x', Buffer.from(`0x${digits}`), 'merkleblock'],
    ['an OpenTimestamps file', ots, 'ots'],
  ])('%s', (_, file, form) => {
    expect(readProofFile(file)).toEqual({ form, bytes: form === 'ots' ? ots : block });
  });

  it.each([
    ['JSON', Buffer.from(json)],
    ['JSON with a byte order mark', Buffer.from(`\ufeff${json}`)],
    ['JSON in UTF-16', Buffer.from(`\ufeff${json}`, 'utf16le')],
    ['JSON in UTF-16 without a mark', Buffer.from(json, 'utf16le')],
    ['JSON after empty lines', Buffer.from(`\r\n\r\n${json}\r\n`)],
  ])('%s', (_, file) => {
    const { form, bytes } = readProofFile(file);
    expect([form, JSON.parse(bytes.toString())]).toEqual(['json', JSON.parse(json)]);
  });
});

describe('what is no proof', () => {
  it.each([
    ['an empty file', Buffer.alloc(0), 'the file is empty'],
    ['blanks', Buffer.from(' \r\n'), 'holds no proof'],
    ['a text', Buffer.from('dear all, the proof is attached'), 'holds no proof'],
    ['a PDF', Buffer.from('%PDF-1.7\n%âãÏÓ\n', 'latin1'), 'holds no proof'],
    ['an .ots file that was saved as text', Buffer.from(ots.toString('utf8')), 'was saved as text'],
    ['the same with a mark', Buffer.from(`\ufeff${ots.toString('utf8')}`), 'was saved as text'],
    ['the same in UTF-16', Buffer.from(`\ufeff${ots.toString('latin1')}`, 'utf16le'), 'was saved as text'],
  ])('%s', (_, file, reason) => {
    expect(() => readProofFile(file)).toThrow(ProofError);
    expect(() => readProofFile(file)).toThrow(reason);
  });
});
