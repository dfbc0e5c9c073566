import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../simulation/virtual-clock.js';
import type { Channel, ChannelEvents } from '../../../node/core/peers/sessions/channel.js';
import { DelayedChannel } from './delayed-channel.js';

const MEBIBYTE = 1024 * 1024;

/**
 * Wraps a fake channel in a DelayedChannel. Everything that comes out in either direction is recorded in one log, in
 * order.
 */
function setUp(): {
  readonly clock: VirtualClock;
  readonly channel: DelayedChannel;
  readonly delayBy: (delayMs: () => number) => void;
  readonly log: string[];
  readonly below: () => ChannelEvents;
  readonly receive: (text: string) => void;
  readonly send: (text: string) => boolean;
} {
  const clock = new VirtualClock();
  const log: string[] = [];
  let below: ChannelEvents | undefined;
  let delayMs = (): number => 0;
  const inner: Channel = {
    remoteHost: 'there',
    open: (events) => (below = events),
    send: (bytes) => {
      log.push(`out ${Buffer.from(bytes.subarray(0, 8)).toString()}`);
      return true;
    },
    pause: () => void log.push('wait'),
    resume: () => void log.push('go on'),
    close: () => void log.push('closed'),
  };
  const channel = new DelayedChannel(inner, clock, () => delayMs());
  channel.named('there');
  channel.open({
    message: (bytes) => log.push(`in ${Buffer.from(bytes.subarray(0, 8)).toString()}`),
    drained: () => log.push('drained'),
    closed: (reason) => log.push(`ended: ${reason}`),
  });
  return {
    clock,
    channel,
    delayBy: (by) => {
      delayMs = by;
    },
    log,
    below: () => below!,
    receive: (text) => below!.message(Buffer.from(text)),
    send: (text) => channel.send(Buffer.from(text)),
  };
}

describe('DelayedChannel', () => {
  it('forwards messages immediately if there is no delay', () => {
    const { log, receive, send } = setUp();
    expect(send('a')).toBe(true);
    receive('b');
    expect(log).toEqual(['out a', 'in b']);
  });

  it('delays both directions', async () => {
    const { clock, delayBy, log, receive, send } = setUp();
    delayBy(() => 800);
    send('a');
    receive('b');
    await clock.advance(799);
    expect(log).toEqual([]);
    await clock.advance(1);
    expect(log).toEqual(['out a', 'in b']);
  });

  it('preserves message order when the delay varies or ends', async () => {
    const { clock, delayBy, log, send } = setUp();
    const delays = [500, 10, 300, 0];
    delayBy(() => delays.shift() ?? 0);
    for (const text of ['1', '2', '3', '4', '5']) send(text);
    await clock.advance(499);
    expect(log).toEqual([]);
    await clock.advance(1);
    expect(log).toEqual(['out 1', 'out 2', 'out 3', 'out 4', 'out 5']);
    send('6');
    expect(log.at(-1)).toBe('out 6');
  });

  it('applies backpressure to a sender with too much data in flight', async () => {
    const { channel, clock, delayBy, log } = setUp();
    delayBy(() => 100);
    let sent = 0;
    while (channel.send(new Uint8Array(MEBIBYTE))) sent += 1;
    expect(sent).toBe(8);
    await clock.advance(100);
    expect(log.filter((line) => line.startsWith('out'))).toHaveLength(9);
    expect(log.filter((line) => line === 'drained')).toHaveLength(1);
  });

  it('pauses the inner channel while too much received data is queued, then resumes it', async () => {
    const { below, clock, delayBy, log } = setUp();
    delayBy(() => 100);
    for (let n = 0; n < 10; n++) below().message(new Uint8Array(MEBIBYTE));
    expect(log).toEqual(['wait']);
    await clock.advance(100);
    expect(log.filter((line) => line === 'go on')).toHaveLength(1);
    expect(log.filter((line) => line.startsWith('in'))).toHaveLength(10);
  });

  it('delivers nothing while it is paused', async () => {
    const { channel, clock, delayBy, log, receive } = setUp();
    delayBy(() => 100);
    receive('a');
    channel.pause();
    await clock.advance(200);
    expect(log).toEqual(['wait']);
    channel.resume();
    await clock.advance(0);
    expect(log).toEqual(['wait', 'go on', 'in a']);
  });

  it('flushes queued outgoing and incoming messages when it closes', () => {
    const first = setUp();
    first.delayBy(() => 100);
    first.send('goodbye');
    first.channel.close();
    expect(first.log).toEqual(['out goodbye', 'closed']);
    const second = setUp();
    second.delayBy(() => 100);
    second.receive('goodbye');
    second.below().closed('gone');
    expect(second.log).toEqual(['in goodbye', 'ended: gone']);
  });
});
