import { beforeEach, describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { ADDRESSES, AllowanceBook, RARE_MESSAGES, type RareDecision } from './allowances.js';

describe('The allowances of a peer', () => {
  let clock: VirtualClock;
  let book: AllowanceBook;
  beforeEach(() => {
    clock = new VirtualClock();
    book = new AllowanceBook(clock);
  });

  it('blame excess rare messages once a second, and report a flood when the excess exceeds a burst', async () => {
    const allowances = book.enter('host:x');
    const send = (times: number): RareDecision[] => Array.from({ length: times }, () => allowances.countRare());
    expect(send(RARE_MESSAGES.burst)).not.toContain('blame');
    expect(send(3)).toEqual(['blame', 'drop', 'drop']);
    await clock.advance(1_000);
    expect(send(RARE_MESSAGES.perSecond + 2).slice(-2)).toEqual(['blame', 'drop']);
    expect(send(RARE_MESSAGES.burst + 1).at(-1)).toBe('flood');
    await clock.advance(200_000);
    expect(send(1)).toEqual(['pass']);
  });

  it('accept 60 addresses a minute after the initial burst', async () => {
    const allowances = book.enter('host:x');
    expect(allowances.takeAddresses(ADDRESSES.burst + 100)).toBe(ADDRESSES.burst);
    expect(allowances.takeAddresses(100)).toBe(0);
    await clock.advance(60_000);
    expect(allowances.takeAddresses(100)).toBe(60);
  });

  it('carry over when a peer disconnects and reconnects', () => {
    const first = book.enter('host:x');
    const beside = book.enter('host:x');
    first.takeAddresses(1_000);
    book.leave('host:x', first);
    expect(book.enter('host:y').takeAddresses(1)).toBe(1);
    expect([book.enter('host:x').takeAddresses(1), beside.takeAddresses(1)]).toEqual([0, 1]);
  });

  it('are remembered for a bounded number of disconnected peers', () => {
    const first = book.enter('host:x');
    first.takeAddresses(1_000);
    book.leave('host:x', first);
    for (let index = 0; index < 1_000; index++) book.leave(`host:${index}`, book.enter(`host:${index}`));
    expect(book.enter('host:x').takeAddresses(1)).toBe(1);
  });
});
