import { describe, expect, it } from 'vitest';
import { ProofChain } from '../../../test/support/proof-rig.js';
import { ProofError } from './proof-error.js';
import { readProofFile } from './formats.js';

const chain = ProofChain.mine(2, (height) => [`entry ${height}`]);
const [json, ots, block] = [JSON.stringify(chain.json(1, 1)), chain.ots(1, 1), chain.merkleBlock(1, 1)];
const digits = block.toString('hex');

describe('reading a saved proof', () => {
  it.each([
    ['a merkleblock', block, 'merkleblock'],
    ['a merkleblock in hex', Buffer.from(digits), 'merkleblock'],
    ['hex with a Windows line ending', Buffer.from(`${digits}\r\n`), 'merkleblock'],
    ['upper-case hex', Buffer.from(digits.toUpperCase()), 'merkleblock'],
    ['hex split into lines', Buffer.from(digits.replace(/.{76}/g, '$&\n')), 'merkleblock'],
    ['hex with a byte order mark', Buffer.from(`\ufeff${digits}`), 'merkleblock'],
    ['hex in UTF-16', Buffer.from(`\ufeff${digits}\r\n`, 'utf16le'), 'merkleblock'],
    ['hex in quotes', Buffer.from(`"${digits}"\n`), 'merkleblock'],
    ['hex with a 0x prefix', Buffer.from(`0x${digits}`), 'merkleblock'],
    ['an OpenTimestamps file', ots, 'ots'],
  ])('recognises %s', (_, file, form) => {
    expect(readProofFile(file)).toEqual({ form, bytes: form === 'ots' ? ots : block });
  });

  it.each([
    ['JSON', Buffer.from(json)],
    ['JSON with a byte order mark', Buffer.from(`\ufeff${json}`)],
    ['JSON in UTF-16', Buffer.from(`\ufeff${json}`, 'utf16le')],
    ['JSON after empty lines', Buffer.from(`\r\n\r\n${json}\r\n`)],
  ])('recognises %s', (_, file) => {
    const { form, bytes } = readProofFile(file);
    expect([form, JSON.parse(bytes.toString())]).toEqual(['json', JSON.parse(json)]);
  });
});

describe('reading a file that is not a proof', () => {
  it.each([
    ['an empty file', Buffer.alloc(0), 'the file is empty'],
    ['blanks', Buffer.from(' \r\n'), 'contains no proof'],
    ['a text', Buffer.from('dear all, the proof is attached'), 'contains no proof'],
    ['a PDF', Buffer.from('%PDF-1.7\n%âãÏÓ\n', 'latin1'), 'contains no proof'],
    ['an .ots file that was saved as text', Buffer.from(ots.toString('utf8')), 'was saved as text'],
    [
      'an .ots file that was saved as text with a byte order mark',
      Buffer.from(`\ufeff${ots.toString('utf8')}`),
      'was saved as text',
    ],
    [
      'an .ots file that was saved as UTF-16 text',
      Buffer.from(`\ufeff${ots.toString('latin1')}`, 'utf16le'),
      'was saved as text',
    ],
  ])('rejects %s', (_, file, reason) => {
    expect(() => readProofFile(file)).toThrow(ProofError);
    expect(() => readProofFile(file)).toThrow(reason);
  });
});
