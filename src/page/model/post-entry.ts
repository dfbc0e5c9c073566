import type { Acknowledgement } from '../../client/answers.js';
import { randomId } from '../../client/bytes.js';
import type { PostedEntry } from '../../client/routes.js';
import { send } from './rest.js';

/** With a salt of 16 bytes, a text of this length would make a transaction of 64 bytes, which the rules forbid. */
const AWKWARD_TEXT_BYTES = 37;

/** The last entry that no node has acknowledged. It may have arrived all the same. */
let unacknowledged: PostedEntry | undefined;

/**
 * Posts a text. A second try with the same text sends the same entry, so that a lost response makes no duplicate.
 * @returns the entry's id.
 * @throws what `send` throws.
 */
export async function postEntry(url: string, text: string): Promise<string> {
  const body = unacknowledged?.data === text ? unacknowledged : newEntry(text);
  unacknowledged = body;
  const { id } = (await send(url, 'POST /blocks', { body })) as Acknowledgement;
  if (unacknowledged === body) unacknowledged = undefined;
  return id;
}

/** The client's `prepareEntry` would bring the hash functions into the first view. */
function newEntry(data: string): PostedEntry {
  const isAwkward = new TextEncoder().encode(data).length === AWKWARD_TEXT_BYTES;
  return { data, timestamp: Date.now(), salt: isAwkward ? `${randomId()}00` : randomId() };
}
