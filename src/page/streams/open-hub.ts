export type Port = Pick<Worker, 'postMessage' | 'addEventListener'>;

/** Returns the port to the event hub, which runs in a worker. */
export async function openHub(): Promise<Port> {
  // Some mobile browsers have no shared workers. Fall back to a dedicated worker, which closes its streams while the
  // tab is hidden.
  return (await sharedPort()) ?? new Worker(new URL('./hub-worker.ts', import.meta.url), { type: 'module' });
}

/** Returns undefined if the browser has no shared workers or does not let this one start. */
async function sharedPort(): Promise<Port | undefined> {
  if (!('SharedWorker' in globalThis)) return undefined;
  try {
    const worker = new SharedWorker(new URL('./hub-worker.ts', import.meta.url), { type: 'module' });
    return await new Promise((resolve) => {
      worker.addEventListener('error', () => resolve(undefined), { once: true });
      // The hub's first message is `ready`, so any message means that the worker has started.
      worker.port.addEventListener('message', () => resolve(worker.port), { once: true });
      worker.port.start();
    });
  } catch {
    return undefined;
  }
}
