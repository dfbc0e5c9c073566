import { encodeDataTransaction } from '../../src/consensus/data-transaction.js';
import { MIN_BLOCK_BYTES } from '../../src/log/node/members/proposer/pace.js';
import { idOf } from './checks.js';
import type { Member } from './member.js';
import type { Nemesis } from './nemesis.js';
import { sendPost, type Outcome } from './send-post.js';

const ENTRY_CHARACTERS = 1024;
/** Eight of the smallest windows, so that the node releases the list to its peers in parts. */
const LIST_ENTRIES = (8 * MIN_BLOCK_BYTES) / ENTRY_CHARACTERS;
/** The longest wait that a node allows. */
const WAIT_QUERY = '?wait=final&timeoutMs=55000';
/** The texts are unique, so one salt serves all lists. */
const SALT = Buffer.of(1);

/**
 * Kills a member that has accepted a large list and has not yet responded, because the post waits for finality. If the
 * response wins the race against the kill, restarts the member and tries again.
 */
export async function killDuringWaitingPost(nemesis: Nemesis, victim: Member): Promise<void> {
  await nemesis.until(`a kill of ${victim.name} interrupts a waiting post`, async () => {
    victim.checkRunning();
    const post = await openWaitingPost(nemesis, victim);
    if (post === undefined) return false;
    await victim.kill();
    if ((await post.outcome).kind === 'unanswered') return true;
    await nemesis.cluster.start(victim);
    return false;
  });
  nemesis.recording.interruptedPosts += 1;
}

/** Posts a new list, and waits until the member shows it as pending or mined. Returns undefined if the post ends first. */
async function openWaitingPost(nemesis: Nemesis, member: Member): Promise<{ outcome: Promise<Outcome> } | undefined> {
  const { recording } = nemesis;
  const textAt = (at: number): string => `waiting ${recording.posted.length + at}`.padEnd(ENTRY_CHARACTERS, '.');
  const now = new Date();
  const firstId = idOf(encodeDataTransaction(textAt(0), now.getTime(), SALT).bytes);
  const data = Array.from({ length: LIST_ENTRIES }, (_, at) => textAt(at));
  recording.posted.push(...data);

  let hasEnded = false;
  const post = { data, timestamp: now.toISOString(), salt: SALT.toString('hex') };
  const outcome = sendPost(member, recording, post, WAIT_QUERY).finally(() => (hasEnded = true));
  await nemesis.until(
    `${member.name} shows the waiting list`,
    async () => hasEnded || (await member.get(`/transactions/${firstId}`)) !== undefined,
  );
  return hasEnded ? undefined : { outcome };
}
