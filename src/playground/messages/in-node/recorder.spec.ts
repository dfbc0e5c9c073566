import { expect, it } from 'vitest';
import { systemClock } from '../../../node/base/common/time/clock.js';
import type { Channel, ChannelEvents } from '../../../node/core/peers/sessions/channel.js';
import { MAX_RECORDED_BYTES, Recorder } from './recorder.js';

function open(recorder: Recorder): { channel: Channel; remote: ChannelEvents } {
  let remote!: ChannelEvents;
  const ignore = (): void => undefined;
  const inner: Channel = {
    remoteHost: '10.0.0.2',
    open: (events) => (remote = events),
    send: () => true,
    pause: ignore,
    resume: ignore,
    close: ignore,
  };
  const channel = recorder.wrap(inner);
  channel.open({ message: ignore, drained: ignore, closed: ignore });
  return { channel, remote };
}

it('a failed dial leaves no record, because nothing has crossed the wire', () => {
  const recorder = new Recorder(systemClock);
  const { channel, remote } = open(recorder);
  channel.send(new Uint8Array(3));
  remote.closed('connection refused');
  expect(recorder.records).toEqual([]);
});

it('keeps a bounded number of bytes, also of views into larger buffers, and counts what it drops', () => {
  const recorder = new Recorder(systemClock);
  const { remote } = open(recorder);
  for (let i = 0; i < 200; i++) remote.message(new Uint8Array(500_000).subarray(0, 100_000));
  const kept = recorder.records.map(({ content }) => (content as Uint8Array).buffer.byteLength);
  expect(kept.reduce((sum, bytes) => sum + bytes)).toBeLessThanOrEqual(MAX_RECORDED_BYTES);
  expect(kept.length).toBeGreaterThan(50);
  expect(recorder.dropped + kept.length).toBe(200);
});
