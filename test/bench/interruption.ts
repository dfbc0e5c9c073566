/**
 * Returns the result of `work`. If SIGINT or SIGTERM arrives first, rejects immediately so that the caller can stop the
 * processes that it started.
 * @param work must not start anything new once the signal is aborted.
 */
export async function unlessInterrupted<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const { promise, reject } = Promise.withResolvers<never>();
  const interrupt = (name: NodeJS.Signals): void => {
    const error = new DOMException(`interrupted by ${name}`, 'AbortError');
    controller.abort(error);
    reject(error);
  };
  // The handlers are never removed, so that a second Ctrl-C cannot kill the process during cleanup.
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  return Promise.race([work(controller.signal), promise]);
}
