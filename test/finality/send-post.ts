import type { Member, Reply } from './member.js';
import type { Recording } from './recording.js';

/** With a timestamp and a salt, the ids are fixed, so a post can be repeated without creating further entries. */
export interface Post {
  readonly data: string | readonly string[];
  readonly timestamp?: string;
  readonly salt?: string;
}

export type Outcome =
  | { readonly kind: 'acknowledged'; readonly ids: readonly string[] }
  | { readonly kind: 'refused'; readonly reply: Reply }
  | { readonly kind: 'unanswered' };

/** Sends a post once, and records the attempt and any acknowledgement. */
export async function sendPost(member: Member, recording: Recording, post: Post, query = ''): Promise<Outcome> {
  const node = member.name;
  const texts = [post.data].flat();
  const firstProcess = member.kills + 1;
  const reply = await member.request(`/blocks${query}`, { method: 'POST', body: JSON.stringify(post) });
  recording.attempts.push({ node, texts, firstProcess, lastProcess: member.starts });
  if (reply === undefined) return { kind: 'unanswered' };
  if (reply.status !== 200 && reply.status !== 202) return { kind: 'refused', reply };

  const body = JSON.parse(reply.body.toString()) as { id: string } | { ids: string[] };
  const ids = 'ids' in body ? body.ids : [body.id];
  const postedBefore = recording.posted.length;
  recording.acknowledged.push(...texts.map((data, at) => ({ node, id: ids[at]!, data, postedBefore })));
  return { kind: 'acknowledged', ids };
}
