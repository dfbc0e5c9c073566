import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { TestAuthority, validFor } from '../../../../test/support/certs.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { parseConfig } from '../config/load-config.js';
import type { TlsSection } from '../config/node-config.js';
import { NodeTls, type LiveTls } from './live-tls.js';

const DAY_MS = 86_400_000;
const [own, other] = await Promise.all([TestAuthority.create(), TestAuthority.create()]);

describe('LiveTls', () => {
  let directory: string;
  let tls: LiveTls<TlsSection>;
  let initial: TlsSection;
  const path = (name: string): string => join(directory, name);
  /** Polls twice, because a change counts only once the files are stable. */
  const settle = async (afterDays = 0): Promise<void> => {
    for (let count = 0; count < 2; count++) await tls.poll(Date.now() + afterDays * DAY_MS);
  };

  beforeEach(async () => {
    directory = temporaryDirectory();
    const settings = Object.entries({ NODE_NODE_ID: 'a', ...(await own.settings(directory, 'a')) });
    const env = Object.fromEntries(settings.map(([name, value]) => [`MINICHAIN_${name}`, value]));
    tls = new NodeTls(parseConfig({ env })).peers!;
    initial = tls.current;
    await settle();
  });

  it.each<[string, () => unknown]>([
    ['contains no certificate', () => writeFileSync(path('node.crt'), '')],
    ['network.tls.key', () => rmSync(path('node.key'))],
    ['is not the key', async () => writeFileSync(path('node.crt'), (await own.issue('a')).cert)],
    ['the certificate is for "b"', () => own.settings(directory, 'b')],
    ['the new certificate expired on', () => own.settings(directory, 'a', validFor(-3, -1))],
    ['not issued by the authority', () => writeFileSync(path('ca.crt'), other.authority.cert)],
    ['incomplete certificate', () => appendFileSync(path('ca.crt'), other.authority.cert.slice(0, 200))],
  ])('keeps the old values until this problem is repaired: %s', async (problem, damage) => {
    await damage();
    await settle();
    expect(tls.problem).toContain(problem);
    expect(tls.current).toBe(initial);
    await own.settings(directory, 'a');
    await settle();
    expect([tls.problem, tls.current.cert]).toEqual([undefined, readFileSync(path('node.crt'), 'utf8')]);
  });

  it('puts a certificate in force when its validity begins', async () => {
    await own.settings(directory, 'a', validFor(1, 9));
    await settle();
    expect(tls.problem).toContain('is not valid until');
    await settle(2);
    expect(tls.problem).toBeUndefined();
    expect(tls.current.cert).not.toBe(initial.cert);
  });

  it('changes the authorities even if the certificate in force has expired', async () => {
    appendFileSync(path('ca.crt'), other.authority.cert);
    await settle(100);
    expect(tls.current.ca).toContain(other.authority.cert);
  });
});
