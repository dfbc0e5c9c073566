// Lets a lesson end in the sandbox.
import { learn } from '../../../page/model/route.js';
import { loadSandbox } from '../lazy-sandbox.jsx';
import { leaveAfterLesson } from '../switch-chain.js';

let isSandboxNext = false;

export function endInSandbox(): void {
  isSandboxNext = true;
  learn(undefined);
}

/** Going straight to the sandbox saves the nodes a restart. */
export async function leaveOrEnterSandbox(): Promise<void> {
  if (!isSandboxNext) return leaveAfterLesson();
  isSandboxNext = false;
  await (await loadSandbox()).enterSandbox();
}
