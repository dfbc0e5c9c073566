import 'reflect-metadata'; // Must be loaded before @peculiar/x509.
import { KeyObject, type webcrypto } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as x509 from '@peculiar/x509';
import { expect, it } from 'vitest';
import { validFor } from '../../../../test/support/certs.js';
import { run } from '../../../../test/support/cli-rig.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { parseConfig } from '../config/load-config.js';
import { pemOfKey } from '../config/x509.js';
import { NodeTls } from './live-tls.js';

const signingAlgorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const newKeys = (): Promise<webcrypto.CryptoKeyPair> =>
  crypto.subtle.generateKey(signingAlgorithm, true, ['sign', 'verify']);
const keys = {
  former: await newKeys(),
  root: await newKeys(),
  issuing: await newKeys(),
  partner: await newKeys(),
  a: await newKeys(),
};
type Name = keyof typeof keys;

async function issue(
  name: Name,
  by: Name,
  extensions: x509.Extension[] = [],
  validity = validFor(-1, 90),
): Promise<string> {
  const certificate = await x509.X509CertificateGenerator.create({
    subject: `CN=${name}`,
    issuer: `CN=${by}`,
    ...validity,
    publicKey: keys[name].publicKey,
    signingKey: keys[by].privateKey,
    signingAlgorithm,
    extensions: [new x509.BasicConstraintsExtension(name !== 'a'), ...extensions],
  });
  return `${certificate.toString('pem')}\n`;
}

const root = await issue('root', 'root');
const issuing = await issue('issuing', 'root');
const expired = await issue('issuing', 'root', [], validFor(-90, -5));
const cross = await issue('root', 'former', [], validFor(-90, -5));
const own = await issue('a', 'issuing');
const chainWith = async (extension: x509.Extension): Promise<string> =>
  (await issue('a', 'issuing', [extension])) + issuing;
const onlyFor = (usage: 'serverAuth' | 'clientAuth'): Promise<string> =>
  chainWith(new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage[usage]]));

/** Replaces `first` with `cert`: for peers if there is a `ca`, and otherwise for HTTPS. */
async function reload(cert: string, ca?: string, first = own + issuing) {
  const directory = temporaryDirectory();
  const env: Record<string, string> = { MINICHAIN_NODE_NODE_ID: 'a' };
  const write = (name: string, text: string | Buffer): void => {
    env[`MINICHAIN_${ca ? 'NETWORK' : 'HTTP'}_TLS_${name}`] = join(directory, name);
    writeFileSync(join(directory, name), text, { mode: 0o600 });
  };
  write('KEY', pemOfKey(KeyObject.from(keys.a.privateKey)));
  write('CERT', first);
  if (ca) write('CA', root);
  const tls = new NodeTls(parseConfig({ env })).sections[0]!;
  const initial = tls.current;
  write('CERT', cert);
  if (ca) write('CA', ca);
  for (let count = 0; count < 2; count++) await tls.poll(Date.now());
  return { isLoaded: tls.current !== initial, problem: tls.problem, ...(await run(['check-config'], { env })) };
}

it.each([
  ['a missing root', own + issuing, issuing, 'add the root'],
  ['a peer without clientAuth', await onlyFor('serverAuth'), root, 'clientAuth'],
  ['a peer without serverAuth', await onlyFor('clientAuth'), root, 'serverAuth'],
  ['HTTPS without serverAuth', await onlyFor('clientAuth'), undefined, 'serverAuth'],
  [
    'a key that may not sign',
    await chainWith(new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyEncipherment)),
    root,
    'digitalSignature',
  ],
  [
    'an unknown critical extension',
    await chainWith(new x509.Extension('1.2.3.4', true, Uint8Array.of(5, 0))),
    root,
    'fails a TLS handshake',
  ],
  ["a peer's expired issuer", own + expired, root, 'expired on'],
  ['an expired issuer for HTTPS', own + expired, undefined, 'expired on'],
])('warns of %s, and keeps the working files', async (_what, cert, ca, reason) => {
  const text: unknown = expect.stringContaining(reason);
  expect(await reload(cert, ca)).toMatchObject({ isLoaded: false, problem: text, code: 0, err: text });
});

it.each([
  ['HTTPS', undefined],
  ['peers', cross + root],
])('ignores an expired cross-certificate for %s', async (_what, ca) => {
  expect(await reload(own + issuing + cross, ca)).toMatchObject({ isLoaded: true, err: '' });
});

it('keeps an HTTPS chain if its replacement omits the issuer', async () => {
  expect((await reload(own)).problem).toContain('comes without the authority "issuing"');
});

it('renews a certificate whose flaw is already in force', async () => {
  expect((await reload(await onlyFor('serverAuth'), root, await onlyFor('serverAuth'))).isLoaded).toBe(true);
});

it("names a partner's authority that lacks its root", async () => {
  const { err } = await reload(own + issuing, root + (await issue('partner', 'former')));
  expect(err).toContain('"partner" counts only together with its root');
});
