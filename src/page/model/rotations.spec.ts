import { expect, it, onTestFinished, vi } from 'vitest';
import { ROTATED } from '../../node/core/peers/connections/slot-allocator.js';
import { noteRotation, rotation } from './rotations.js';

it('shows a rotated link once and for a while, and no link that ended for another reason', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  noteRotation('node-1', { id: 'node-2', reason: 'shutting down' });
  noteRotation('node-1', { id: 'node-2', reason: null });
  expect(rotation.value).toBeUndefined();

  noteRotation('node-1', { id: 'node-2', reason: ROTATED });
  noteRotation('node-2', { id: 'node-1', reason: ROTATED });
  expect(rotation.value).toEqual({ nodeId: 'node-1', other: 'node-2' });
  vi.runAllTimers();
  expect(rotation.value).toBeUndefined();
});
