import { X509Certificate } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { TestAuthority, validFor } from '../../../../test/support/certs.js';
import { expiryWarning } from './validity.js';

describe('expiryWarning', () => {
  it('warns from a month before expiry, and outside the validity period', async () => {
    const authority = await TestAuthority.create();
    const warning = async (fromDays: number, toDays: number): Promise<string | undefined> =>
      expiryWarning(new X509Certificate((await authority.issue('a', validFor(fromDays, toDays))).cert), Date.now());
    expect(await warning(-300, 31)).toBeUndefined();
    expect(await warning(-3, 3)).toBeUndefined();
    expect(await warning(-4.5, 1.5)).toMatch(/in 1 day$/);
    expect(await warning(-300, 29.5)).toMatch(/^expires on \d{4}-\d\d-\d\d, in 29 days$/);
    expect(await warning(-3, -1)).toMatch(/^expired on /);
    expect(await warning(1, 400)).toMatch(/^is not valid until /);
  });
});
