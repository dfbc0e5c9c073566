/** Runs `act` and returns undefined if it throws. For calls whose reason for failing makes no difference. */
export function ignoringErrors<T>(act: () => T): T | undefined {
  try {
    return act();
  } catch {
    return undefined;
  }
}
