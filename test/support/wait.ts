/**
 * Polls until `check` returns a value other than undefined or false, and returns that value.
 * @throws Error after `limitMs`, naming `what` and with the last error as its cause.
 */
export async function waitFor<T>(
  what: string,
  check: () => T | undefined | false | Promise<T | undefined | false>,
  limitMs = 60_000,
): Promise<T> {
  const startMs = performance.now();
  const endMs = startMs + limitMs;
  let lastError: unknown;
  do {
    try {
      const answer = await check();
      if (answer !== undefined && answer !== false) return answer;
    } catch (error) {
      lastError = error;
    }
    // Back off during long waits, because polling takes CPU time from the work being awaited.
    const pauseMs = Math.min(100, 20 + (performance.now() - startMs) / 25);
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  } while (performance.now() < endMs);
  throw new Error(`not within ${limitMs} ms: ${what}`, { cause: lastError });
}
