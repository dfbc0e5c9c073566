import { MAX } from '../../client/lab/lab-limits.js';
import type { LabCall } from '../lab/page/calls.js';
import { missedText, perform } from '../lab/page/send-calls.js';

let expectedDown: readonly string[] = [];

/**
 * Changes the network for a chapter.
 * @throws MinichainError, or an Error if a node has missed the change.
 */
export async function arrange(calls: readonly LabCall[]): Promise<void> {
  // A node that has never responded takes no part in the lesson.
  const missed = (await perform(calls.map(withMaxDuration))).filter(({ nodeId }) => nodeId !== null);
  if (missed.length > 0) throw new Error(missedText(missed));
}

/** Names the nodes that the chapter kills, or lets the reader kill. It replaces the earlier list. */
export function expectDown(nodeIds: readonly string[]): void {
  expectedDown = nodeIds;
}

export function isExpectedDown(nodeId: string): boolean {
  return expectedDown.includes(nodeId);
}

/**
 * If the call cuts or slows a link, gives that fault the maximum duration, so that it does not expire while the teacher
 * talks. The page's lease still ends the fault when the page is closed.
 */
function withMaxDuration(call: LabCall): LabCall {
  const isFault = call.route === 'POST /lab/partition' || call.route === 'POST /lab/links/:id';
  return isFault ? { ...call, body: { ...call.body, seconds: MAX.seconds } } : call;
}
