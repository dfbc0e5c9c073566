import { beforeEach, describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../test/support/virtual-clock.js';
import { LinkFaults } from './link-faults.js';
import type { LinkDelay } from './slow-links.js';

let clock: VirtualClock;
let done: string[];
let faults: LinkFaults;

beforeEach(() => {
  clock = new VirtualClock();
  done = [];
  const delay = (name: string, it?: LinkDelay): void => void done.push(`${name} ${it?.delayMs ?? 'back to normal'}`);
  faults = new LinkFaults({
    nodeId: 'a',
    clock,
    ended: (what) => done.push(what),
    peers: {
      list: () => [],
      controls: {
        refuse: (name) => done.push(`refuse ${name}`) > 0,
        allow: (name) => void done.push(`allow ${name}`),
      },
    },
    slowLinks: { set: delay },
  });
});

function taken(): string[] {
  return done.splice(0);
}

const CUT = { cut: true, delayMs: 0, jitterMs: 0 };

describe('LinkFaults', () => {
  it('refuses the nodes of other groups during a partition, until it expires', async () => {
    faults.divide({ groups: [['b'], ['a', 'c'], ['d']], seconds: 2 });
    expect(taken()).toEqual(['refuse b', 'refuse d']);
    expect(faults.count).toEqual({ cut: 2, slow: 0 });
    await clock.advance(1500);
    expect(faults.partition).toMatchObject({ seconds: 1 });
    await clock.advance(500);
    expect(taken()).toEqual(['allow b', 'allow d', 'The network is reconnected']);
    expect(faults.partition).toBeUndefined();
  });

  it('replaces a partition and updates only the links that differ', async () => {
    faults.divide({ groups: [['a'], ['b', 'c']], seconds: 2 });
    taken();
    await clock.advance(1999);
    faults.divide({ groups: [['a', 'b'], ['c']], seconds: 2 });
    expect(taken()).toEqual(['allow b']);
    await clock.advance(1999);
    expect(taken()).toEqual([]);
  });

  it('keeps an individually cut link cut when the partition ends', async () => {
    faults.divide({ groups: [['a'], ['b']], seconds: 2 });
    faults.disturb('b', CUT, 5);
    await clock.advance(2000);
    // The second refusal only changes the reason.
    expect(taken()).toEqual(['refuse b', 'b back to normal', 'refuse b', 'The network is reconnected']);
    await clock.advance(3000);
    expect(taken()).toEqual(['b back to normal', 'allow b', 'The link with b is back to normal']);
  });

  it('refuses all but the neighbours in a shape, which is no fault and outlasts a heal', () => {
    faults.confine({ neighbours: ['b'], nodeIds: ['a', 'b', 'c'] });
    faults.connected('b');
    faults.connected('stranger');
    expect([taken(), faults.count]).toEqual([['refuse c', 'refuse stranger'], { cut: 0, slow: 0 }]);
    faults.divide({ groups: [['a'], ['b', 'c']], seconds: 2 });
    taken();
    faults.restoreAll();
    expect(taken()).toEqual(['allow b']);
    faults.confine(undefined);
    expect(taken()).toEqual(['allow c']);
  });

  it('keeps a link slow until it is restored', () => {
    faults.disturb('b', { cut: false, delayMs: 800, jitterMs: 0 }, 5);
    expect(faults.count).toEqual({ cut: 0, slow: 1 });
    expect(faults.restore('b')).toBe(true);
    expect(faults.restore('b')).toBe(false);
    expect(taken()).toEqual(['b 800', 'b back to normal']);
  });

  it('restoreAll ends all faults and cancels their expiry notifications', async () => {
    faults.divide({ groups: [['a'], ['b']], seconds: 2 });
    faults.disturb('c', CUT, 5);
    faults.disturb('d', { cut: false, delayMs: 5, jitterMs: 0 }, 5);
    taken();
    faults.restoreAll();
    expect(taken().toSorted()).toEqual(['allow b', 'allow c', 'c back to normal', 'd back to normal']);
    expect([faults.links, faults.count]).toEqual([[], { cut: 0, slow: 0 }]);
    await clock.advance(10_000);
    expect(taken()).toEqual([]);
  });

  it("restoreAll with a lease ends only that lease's faults, not faults that replaced them", () => {
    faults.divide({ groups: [['a'], ['b']], seconds: 9, lease: 'x' });
    faults.disturb('c', CUT, 9, 'x');
    faults.disturb('d', CUT, 9, 'x');
    faults.disturb('d', CUT, 9);
    faults.disturb('e', CUT, 9, 'y');
    taken();
    faults.restoreAll('x');
    expect(taken().toSorted()).toEqual(['allow b', 'allow c', 'c back to normal']);
    expect(faults.links.map(({ nodeId }) => nodeId)).toEqual(['d', 'e']);
  });
});
