import { describe, expect, it } from 'vitest';
import { publicKeyOf } from './ed25519.js';
import { readKeyFile } from './private-key.js';
import { privateKeyFile, publicKeyLine } from './ssh-signature.js';

const hex = (bytes: Uint8Array | undefined): string | undefined => bytes && Buffer.from(bytes).toString('hex');
const seed = Buffer.alloc(32, 1);
const publicKey = publicKeyOf(seed);
const SECRET = privateKeyFile({ publicKey, seed });
const LINE = publicKeyLine(publicKey);
const OTHER_LINE = publicKeyLine(publicKeyOf(Buffer.alloc(32, 2)));
const pem = (side: string, der: string): string =>
  `-----BEGIN ${side} KEY-----\n${Buffer.from(der, 'hex').toString('base64')}\n-----END ${side} KEY-----\n`;
const PEM_PUBLIC = pem('PUBLIC', `302a300506032b6570032100${hex(publicKey)}`);
const PEM_SECRET = pem('PRIVATE', `302e020100300506032b657004220420${hex(seed)}`);
const putty = (base64: string): string =>
  [
    '---- BEGIN SSH2 PUBLIC KEY ----',
    'Comment: "ada"',
    ...base64.match(/.{1,64}/g)!,
    '---- END SSH2 PUBLIC KEY ----',
  ].join('\r\n');

describe('readKeyFile', () => {
  it.each([
    ['a secret key in a mail', `Hi,\n\n${SECRET}\n-- \nSent from my phone\n`, 'private'],
    ['a quoted secret key', SECRET.replaceAll(/^/gm, '> '), 'private'],
    ['a secret key after its public key', `${LINE}\n${SECRET}`, 'private'],
    ['a pair in PEM', PEM_PUBLIC + PEM_SECRET, 'private'],
    ['a public key with a comment line', `# Ada, group 3\r\n${LINE} ada@laptop\r\n`, 'public'],
    ['a public key twice, beside a hash', `${LINE}\n${'ab'.repeat(32)}\nPay ${LINE}.`, 'public'],
    ['a public key from PuTTYgen', putty(LINE.split(' ')[1]!), 'public'],
    ['a public key in PEM', PEM_PUBLIC, 'public'],
  ])('finds %s', (_, text, kind) => {
    const file = readKeyFile(text);
    expect([file.kind, hex(file.publicKey)]).toEqual([kind, hex(publicKey)]);
  });

  it.each([
    ['bare hex digits', `${hex(publicKey)}\n`, 'no key'],
    ['two public keys', `${LINE}\n# ${OTHER_LINE}`, '2 different keys'],
    ["a secret key beside another's public key", SECRET + OTHER_LINE, '2 different keys'],
    ['a whole key beside a damaged one', `${LINE}\n${OTHER_LINE.slice(0, -4)}`, '2 different keys'],
    ['a secret key without its end', SECRET.slice(0, 200), 'corrupt'],
    ['an RSA key from PuTTYgen', putty('AAAAB3NzaC1yc2EAAAADAQAB'), 'type ssh-rsa'],
  ])('says what it has found in %s', (_, text, reason) => {
    expect(readKeyFile(text)).toMatchObject({ kind: 'unusable', reason: expect.stringContaining(reason) });
  });
});
