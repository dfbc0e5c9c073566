// Writes an event as a line of JSON, and reads the line that the program answers with.
import type { z } from 'zod';
import { ADDRESS, ANSWER_TO, BODIES, COUNT, type Event, type Kind, type Message, type Output } from './messages.js';
import { Mistake } from './mistake.js';

const EXCERPT_CHARS = 40;
const FORM = 'A message must have exactly the fields that the handout shows.';
const NOTES = 'Standard output is only for answers, each on one line, so print your own notes to standard error.';
/** Advice for a wrong value, by the name of its field. */
const ADVICE: Readonly<Record<string, string>> = {
  length: 'The length of a chain counts the genesis too.',
  chain_work: 'Write the chain work as hex in a text, with zeros in front to get 16 digits.',
  address: 'Leave out the peers whose advertised_address is empty.',
  dial: 'Dial only real addresses. An advertised_address may be empty, and an empty list has no address.',
  id: 'A request needs an "id", or it gets no answer.',
  in_reply_to: 'An answer repeats the "id" of its request as "in_reply_to".',
};

export function writeLine(event: Event): string {
  const { peer, id, inReplyTo }: Partial<Pick<Message, 'peer' | 'id' | 'inReplyTo'>> = 'peer' in event ? event : {};
  return JSON.stringify({ peer, id, in_reply_to: inReplyTo, [event.kind]: event.body });
}

/** @throws Mistake */
export function readLine(line: string): Output[] {
  const outputs = parse(line) ?? [];
  if (Array.isArray(outputs)) return outputs.map(readOutput);
  const rule = 'Print a list, also if you send only one message.';
  throw new Mistake({ expected: 'a list, which starts with [', got: shown(outputs), rule });
}

function parse(line: string): unknown {
  try {
    // Go and Rust print null for whatever is absent.
    return JSON.parse(line, (_, value: unknown) => value ?? undefined);
  } catch (error) {
    throw /^(\[\s*([\]{,]|$)|\{)/.test(line) ? brokenJson(line, (error as Error).message) : strayText(line);
  }
}

function brokenJson(line: string, message: string): Mistake {
  // The parser's message either quotes the place of the fault, or gives its position.
  const got = message.replace(/ at position (\d+).*/, (_, position: string) => {
    const at = Number(position);
    const [before, after] = [line.slice(Math.max(0, at - EXCERPT_CHARS), at), line.slice(at, at + EXCERPT_CHARS)];
    return ` at character ${at + 1}: ${before} <HERE> ${after}`;
  });
  return new Mistake({
    expected: 'valid JSON on one line',
    got: `broken JSON. ${got}`,
    rule: `${NOTES} In an answer, put each name and each text in double quotes, also a hash. Put a comma between items, but none after the last.`,
  });
}

function strayText(line: string): Mistake {
  return new Mistake({
    expected: 'a JSON list on one line, such as []',
    got: line.slice(0, 2 * EXCERPT_CHARS) || 'an empty line',
    rule: NOTES,
  });
}

function readOutput(value: unknown): Output {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new Mistake({ expected: 'an object for each message', got: shown(value), rule: FORM });
  const { peer, id, in_reply_to: inReplyTo, ...bodies } = value as Record<string, unknown>;
  const [kind, ...more] = Object.keys(bodies);
  if (kind === 'dial' && more.length === 0) return { kind, address: read(ADDRESS, bodies[kind], kind) };
  if (kind === undefined || !isKind(kind) || more.length > 0) {
    const expected = `one of dial, ${Object.keys(BODIES).join(', ')}`;
    throw new Mistake({ expected, got: Object.keys(bodies).join(' and ') || 'none of them', rule: FORM });
  }
  if (typeof peer !== 'string')
    throw new Mistake({ expected: 'the name of the receiver in "peer"', got: shown(value), rule: FORM });
  const message = { kind, peer, body: read(BODIES[kind], bodies[kind], kind) } as Message;
  if (kind in ANSWER_TO) return { ...message, id: read(COUNT, id, 'id') };
  // `peers` may also be sent unasked.
  const isAnswer = kind === 'peers' ? Boolean(inReplyTo) : Object.values<Kind>(ANSWER_TO).includes(kind);
  return isAnswer ? { ...message, inReplyTo: read(COUNT, inReplyTo, 'in_reply_to') } : message;
}

function isKind(name: string): name is Kind {
  return Object.hasOwn(BODIES, name);
}

function read<Schema extends z.ZodType>(schema: Schema, value: unknown, name: string): z.output<Schema> {
  const result = schema.safeParse(value, { reportInput: true });
  if (result.success) return result.data;
  // A misspelt field is also a missing field, and the misspelling is the better clue.
  const issue = result.error.issues.find(({ code }) => code === 'unrecognized_keys') ?? result.error.issues[0]!;
  const path = [name, ...issue.path.map(String)];
  const expected = `${issue.message} in "${path.join('.')}"`;
  if (issue.code === 'unrecognized_keys')
    throw new Mistake({ expected, got: `the field "${issue.keys[0]}"`, rule: FORM });
  if (issue.code === 'too_big' && Array.isArray(issue.input)) {
    const [rule, why] = ['Send only as many items as the handout allows.', 'A real node bans a peer that sends more.'];
    throw new Mistake({ expected, got: `${issue.input.length} items`, rule, why });
  }
  throw new Mistake({ expected, got: shown(issue.input), rule: ADVICE[path.at(-1)!] ?? FORM });
}

function shown(value: unknown): string {
  return value === undefined ? 'nothing' : JSON.stringify(value).slice(0, 2 * EXCERPT_CHARS);
}
