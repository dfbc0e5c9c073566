import { describe, expect, it } from 'vitest';
import { EventHub } from './event-hub.js';

interface Events {
  readonly number: number;
  readonly text: string;
}

function setUp(): { hub: EventHub<Events>; faults: string[]; received: unknown[] } {
  const faults: string[] = [];
  return { hub: new EventHub<Events>(({ message }) => faults.push(message)), faults, received: [] };
}

describe('EventHub', () => {
  it('calls the listeners of an event in the order in which they subscribed', () => {
    const { hub, received } = setUp();
    hub.on('number', (value) => received.push(['first', value]));
    hub.on('number', (value) => received.push(['second', value]));
    hub.on('text', (value) => received.push(value));
    hub.emit('number', 1);
    expect(received).toEqual([
      ['first', 1],
      ['second', 1],
    ]);
  });

  it('cancels only one subscription, even if the same listener has another', () => {
    const { hub, received } = setUp();
    const listener = (value: number): void => void received.push(value);
    const off = hub.on('number', listener);
    hub.on('number', listener);
    hub.emit('number', 1);
    off();
    off();
    hub.emit('number', 2);
    expect(received).toEqual([1, 1, 2]);
  });

  it('calls a `once` listener once, even if it emits the event itself', () => {
    const { hub, received } = setUp();
    hub.once('number', (value) => {
      received.push(value);
      hub.emit('number', 2);
    });
    hub.once('number', (value) => received.push(['cancelled', value]))();
    hub.emit('number', 1);
    expect(received).toEqual([1]);
  });

  it('reports a listener that throws and still calls the others', () => {
    const { hub, received, faults } = setUp();
    hub.on('number', () => {
      throw new Error('broken');
    });
    hub.on('number', () => {
      // oxlint-disable-next-line typescript/only-throw-error -- what a careless listener may do
      throw 'a string';
    });
    hub.on('number', (value) => received.push(value));
    hub.emit('number', 1);
    expect(received).toEqual([1]);
    expect(faults).toEqual(['broken', 'a string']);
  });

  it('stops at the first error in emitOrThrow and passes it to the caller', () => {
    const { hub, received, faults } = setUp();
    hub.on('number', () => {
      throw new Error('broken');
    });
    hub.on('number', (value) => received.push(value));
    expect(() => hub.emitOrThrow('number', 1)).toThrow('broken');
    expect(received).toEqual([]);
    expect(faults).toEqual([]);
  });

  it('does not call a listener that subscribes during the event', () => {
    const { hub, received } = setUp();
    hub.once('number', () => void hub.on('number', (value) => received.push(value)));
    hub.emit('number', 1);
    expect(received).toEqual([]);
    hub.emit('number', 2);
    expect(received).toEqual([2]);
  });
});
