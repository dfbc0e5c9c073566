import type { Socket } from 'node:net';
import { EventEmitter } from 'node:events';
import { describe, expect, it } from 'vitest';
import { OpenConnections } from './open-connections.js';

class FakeSocket extends EventEmitter {
  isDestroyed = false;
  isStalled = false;

  constructor(readonly remoteAddress: string) {
    super();
  }

  destroy(): void {
    this.isDestroyed = true;
    this.emit('close');
  }
}

function rig(limits: { total: number; perAddress: number }) {
  const open = new OpenConnections({
    limits,
    clientOf: (address) => (address === '127.0.0.1' ? undefined : address),
    isStalled: (socket) => (socket as unknown as FakeSocket).isStalled,
  });
  const asSocket = (socket: FakeSocket): Socket => socket as unknown as Socket;
  const add = (address: string): FakeSocket => {
    const socket = new FakeSocket(address);
    open.add(asSocket(socket));
    return socket;
  };
  return {
    open,
    add,
    busy: (address: string): FakeSocket => {
      const socket = add(address);
      open.begin(asSocket(socket));
      return socket;
    },
    end: (socket: FakeSocket) => open.end(asSocket(socket)),
  };
}

describe('OpenConnections', () => {
  it('closes the oldest idle connection of an address that is at its limit', () => {
    const { open, add } = rig({ total: 10, perAddress: 2 });
    const [first, other, second, third] = [add('a'), add('b'), add('a'), add('a')];
    expect([first, other, second, third].map(({ isDestroyed }) => isDestroyed)).toEqual([true, false, false, false]);
    expect([open.size, open.evicted, open.refused]).toEqual([3, 1, 0]);
  });

  it('evicts from the address with the most connections', () => {
    const each = rig({ total: 5, perAddress: 4 });
    const [one, , flooder] = [each.add('a'), each.busy('b'), each.add('b'), each.add('b'), each.add('b')];
    each.add('c');
    expect([one.isDestroyed, flooder.isDestroyed]).toEqual([false, true]);
  });

  it('evicts idle connections before stalled ones, and never an active one', () => {
    const each = rig({ total: 10, perAddress: 3 });
    const [working, stalled, idle] = [each.busy('a'), each.busy('a'), each.add('a')];
    stalled.isStalled = true;
    each.busy('a');
    expect([working, stalled, idle].map(({ isDestroyed }) => isDestroyed)).toEqual([false, false, true]);
    each.busy('a');
    expect([working, stalled].map(({ isDestroyed }) => isDestroyed)).toEqual([false, true]);
    expect([each.add('a').isDestroyed, each.open.refused, working.isDestroyed]).toEqual([true, 1, false]);
  });

  it('reserves a tenth of the connections for remote clients', () => {
    const each = rig({ total: 10, perAddress: 5 });
    for (let n = 0; n < 9; n++) each.busy('127.0.0.1');
    expect(each.busy('127.0.0.1').isDestroyed).toBe(true);
    expect(each.add('a').isDestroyed).toBe(false);
  });

  it('reserves a tenth of the connections for the local machine', () => {
    const each = rig({ total: 10, perAddress: 5 });
    for (const host of ['a', 'b', 'c']) for (let n = 0; n < 3; n++) each.busy(host);
    expect(each.busy('d').isDestroyed).toBe(true);
    expect(each.add('127.0.0.1').isDestroyed).toBe(false);
  });

  it('does not evict a local connection when remote clients have used up their share', () => {
    const each = rig({ total: 10, perAddress: 9 });
    const local = each.add('127.0.0.1');
    for (let n = 0; n < 9; n++) each.busy('a');
    expect([each.add('b').isDestroyed, local.isDestroyed]).toEqual([true, false]);
  });

  it('stops counting a connection once it is closed', () => {
    const { open, add } = rig({ total: 10, perAddress: 1 });
    add('a').destroy();
    expect([add('a').isDestroyed, open.size, open.evicted]).toEqual([false, 1, 0]);
  });

  it('closes idle connections, or closes all connections and then accepts no more', () => {
    const each = rig({ total: 10, perAddress: 5 });
    const [busy, idle] = [each.busy('a'), each.add('a')];
    each.open.closeIdle();
    expect([busy.isDestroyed, idle.isDestroyed, each.open.isBusy]).toEqual([false, true, true]);
    each.end(busy);
    expect(each.open.isBusy).toBe(false);
    each.open.closeAll();
    expect([busy.isDestroyed, each.add('a').isDestroyed]).toEqual([true, true]);
  });

  it('blocks only the address that keeps replacing its connections', () => {
    const { open, add } = rig({ total: 100, perAddress: 2 });
    for (let n = 0; n < 500; n++) add('a');
    expect([open.evicted > 50, open.refused > 0, open.evicted + open.refused > 490]).toEqual([true, true, true]);
    expect(['a', 'b', '127.0.0.1'].map((address) => add(address).isDestroyed)).toEqual([true, false, false]);
  });

  it('blocks a remote address after thousands of dropped requests but not after a few, and never blocks the local machine', () => {
    const each = rig({ total: 10, perAddress: 5 });
    const drop = (socket: FakeSocket, requests: number): void => {
      for (let n = 0; n < requests; n++) each.open.dropped(socket as unknown as Socket);
    };
    const [flooded, idle, busy, local] = [each.add('a'), each.add('a'), each.busy('a'), each.add('127.0.0.1')];
    drop(flooded, 250);
    expect([idle.isDestroyed, each.add('a').isDestroyed]).toEqual([false, false]);
    drop(flooded, 10_000);
    drop(local, 10_000);
    expect([idle, busy, local].map(({ isDestroyed }) => isDestroyed)).toEqual([true, false, false]);
    expect([each.add('a'), each.add('127.0.0.1')].map(({ isDestroyed }) => isDestroyed)).toEqual([true, false]);
  });
});
