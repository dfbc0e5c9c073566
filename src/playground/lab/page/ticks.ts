/**
 * Sends a tick to the page every 5 s. The page renews its lab lease on each tick. This runs in a worker, because
 * browsers delay a hidden page's own timers by up to a minute.
 */
function tick(): void {
  (self as unknown as Worker).postMessage('tick', []);
  setTimeout(tick, 5_000);
}
tick();
