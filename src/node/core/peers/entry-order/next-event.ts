import type { Clock } from '../../../base/common/time/clock.js';
import type { EventSource } from '../../../base/common/event-hub.js';

/** Waits for the next event of this name. Resolves to false if none is emitted within the timeout. */
export function nextEvent<EventMap>(
  events: EventSource<EventMap>,
  name: keyof EventMap,
  clock: Clock,
  timeoutMs: number,
): Promise<boolean> {
  return new Promise((resolve) => {
    const end = (isEmitted: boolean): void => {
      timer.cancel();
      unsubscribe();
      resolve(isEmitted);
    };
    const timer = clock.after(timeoutMs, () => end(false));
    const unsubscribe = events.on(name, () => end(true));
  });
}
