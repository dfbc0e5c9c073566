/** Sends a tick to the page every 5 s. Browsers delay a hidden page's timers by up to a minute, but not a worker's. */
function tick(): void {
  (self as unknown as Worker).postMessage('tick', []);
  setTimeout(tick, 5_000);
}
tick();
