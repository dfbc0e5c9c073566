import { parseWallet } from '../../src/client/payments/wallets.js';

/** Changes one digit of a key so that it is still a valid key. */
export function mistype(key: string): string {
  const typos = Array.from(key, (digit, at) => key.slice(0, at) + (digit === '0' ? '1' : '0') + key.slice(at + 1));
  return typos.find((typo) => parseWallet(typo).kind === 'key')!;
}
