import { expect, it } from 'vitest';
import { LinkCredit } from './link-credit.js';

const MESSAGE_BYTES = 32 * 1024;

it('fills a fast link with a long round trip, and keeps two messages in flight once the link is slow', () => {
  const credit = new LinkCredit();
  let inFlight = 0;
  const settle = (bytesPerMs: number): number => {
    for (let receipt = 0; receipt < 200; receipt++) {
      for (; credit.leftBytes > 0; inFlight++) credit.take(MESSAGE_BYTES);
      credit.giveBack(MESSAGE_BYTES, Math.max(100, (inFlight-- * MESSAGE_BYTES) / bytesPerMs));
    }
    return inFlight + 1;
  };
  expect([settle(12_500), settle(250)]).toEqual([32, 2]);
});
