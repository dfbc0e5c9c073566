import { z } from 'zod';
import { list } from '../../common/text/words.js';
import { shown } from '../../node/base/config/shown.js';
import { closest } from '../../node/base/config/closest.js';
import { prepareEntry } from '../../client/entries/prepare-entry.js';
import { MinichainError } from '../../client/minichain-error.js';
import { parseWallet, walletNamer } from '../../client/payments/wallets.js';
import { parseAmount } from '../../consensus/coins/amount.js';
import { sumOf } from '../lab/state/share-of.js';

/** Default timeout of a wait, in seconds. */
const DEFAULT_WITHIN = 60;
const MAX_WITHIN = 3_600;
const PERCENT = 'must be a percentage from 0 to 100';
export const NEEDS_COINS = 'needs coins: write coins = true above the steps';

/** The nodes at one step of a scenario. */
export interface Cast {
  readonly all: readonly string[];
  /** The running nodes, in the same order as in `all`. */
  readonly up: readonly string[];
  /** The node of the latest `cheat` step, if there was one. */
  readonly cheater?: string | undefined;
  readonly hasCoins?: boolean;
  /** The payments of the earlier steps, as `paymentName` writes them. */
  readonly payments?: ReadonlySet<string>;
}

export interface StepWallet {
  /** As it is written in the step. */
  readonly text: string;
  readonly key: string;
  /** Safe to print. */
  readonly name: string;
  readonly isPractice: boolean;
}

export interface Problem {
  readonly key: string | undefined;
  readonly text: string;
}

type Values<S extends z.ZodRawShape> = z.output<z.ZodObject<S>>;
type Reading<T> = { readonly values: T } | { readonly problems: readonly Problem[] };

export function readKeys<S extends z.ZodRawShape>(raw: unknown, shape: S): Reading<Values<S>> {
  const result = z.strictObject(shape).safeParse(raw, { reportInput: true });
  if (result.success) return { values: result.data };
  return { problems: result.error.issues.flatMap((issue) => problemsOf(issue, Object.keys(shape))) };
}

function problemsOf(issue: z.core.$ZodIssue, known: readonly string[]): Problem[] {
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.map((key) => ({ key, text: `there is no such key here${suggest(key, known)}` }));
  }
  const key = issue.path.length === 0 ? undefined : String(issue.path[0]);
  if (issue.code === 'custom') return [{ key, text: issue.message }];
  if (issue.code === 'invalid_key') return issue.issues.map(({ message }) => ({ key, text: message }));
  const value = issue.code === 'too_big' && Array.isArray(issue.input) ? issue.input.length : issue.input;
  const got = value === undefined ? 'and is missing' : `got ${shown(value)}`;
  return [{ key, text: `${issue.message}, ${got}` }];
}

/**
 * Returns the suffix for a message about an unknown name: the closest known name, or else a list of all known names.
 */
export function suggest(word: string, known: readonly string[]): string {
  const begun = word.length > 2 ? known.find((name) => name.startsWith(word.toLowerCase())) : undefined;
  const near = closest(word, known) ?? begun;
  if (near !== undefined) return `, did you mean ${near}?`;
  return known.length === 1 ? `, only ${known[0]}` : `; there are ${list(known)}`;
}

export function whole(low: number, high: number) {
  const error = `must be a whole number from ${low} to ${high}`;
  return z.int({ error }).min(low, { error }).max(high, { error });
}

/** Schema for one of many words, whose error suggests the closest. */
export function oneOf<const T extends readonly string[]>(what: string, words: T) {
  const isKnown = (word: unknown): boolean => words.some((known) => known === word);
  return z.custom<T[number]>(isKnown, {
    error: ({ input }) =>
      `there is no ${what} ${shown(input)}${suggest(typeof input === 'string' ? input : '', words)}`,
  });
}

/** Schema that accepts one value or a list, and always yields a list without duplicates. */
function several<T extends z.ZodType>(one: T, error: string) {
  const inList = (value: unknown): unknown => (Array.isArray(value) || value === undefined ? value : [value]);
  return z.preprocess(inList, z.array(one, { error }).min(1, { error })).transform((values) => [...new Set(values)]);
}

const text = z.string({ error: 'must be a string' });

/** Schema for a text that is valid as an entry. */
const entry = text.transform((data, context) => {
  try {
    prepareEntry(data);
  } catch (error) {
    if (!(error instanceof MinichainError)) throw error;
    context.addIssue({ code: 'custom', message: `cannot be posted: ${error.detail}` });
  }
  return data;
});

/**
 * Schema for an amount of coins, which yields cents. TOML reads 0.10 as a float, but a float prints as the decimal that
 * was written, for every valid amount.
 */
export function amount(options?: { readonly allowZero: boolean }) {
  const written = z.union([z.number(), z.string()], { error: 'must be an amount of coins, such as 5 or 0.10' });
  return written.transform((value, context) => {
    try {
      return parseAmount(String(value), options);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      context.addIssue({ code: 'custom', message: error.message });
      return z.NEVER;
    }
  });
}

/** Later steps refer to a payment by its two wallets. */
export function paymentName(from: string, to: string): string {
  return `from ${from} to ${to}`.toLowerCase();
}

/**
 * Returns the schemas for the values in a step. Which node names are valid depends on which nodes are running at that
 * step.
 */
export function kindsOf({ all, up, cheater, hasCoins = false }: Cast) {
  const known = z.string({ error: 'must be the name of a node' }).refine((name) => all.includes(name), {
    error: ({ input }) => `there is no node ${shown(input)}${suggest(String(input), all)}`,
  });
  const running = known.refine((name) => !all.includes(name) || up.includes(name), {
    error: ({ input }) => `${String(input)} is not running at this step`,
  });
  const ended = known.refine((name) => !up.includes(name), {
    error: ({ input }) => `${String(input)} is already running at this step`,
  });
  const wallet = z.string({ error: 'must be the name of a wallet' }).transform((written, context): StepWallet => {
    const read = parseWallet(written, all);
    if (read.kind === 'none') {
      context.addIssue({ code: 'custom', message: read.reason });
      return z.NEVER;
    }
    const isPractice = read.kind === 'practice';
    if (isPractice && read.looksLikeShortKey) {
      context.addIssue({
        code: 'custom',
        message: 'looks like a shortened key: write all 64 hex digits, or another name',
      });
      return z.NEVER;
    }
    return { text: written, key: read.key, name: isPractice ? written : walletNamer(all)(read.key), isPractice };
  });
  const names = 'must be the name of a node, or a list of names';
  return {
    text,
    entry,
    entries: several(entry, 'must be the text of an entry, or a list of such texts'),
    /** One running node. Defaults to the first. */
    one: up.length === 0 ? running : running.default(up[0]!),
    /** A list of running nodes. Defaults to all of them. */
    running: several(running, names).default([...up]),
    known: several(known, names),
    /** Running nodes other than the latest cheater. Defaults to all of them. */
    receivers: several(
      running.refine((name) => name !== cheater, { error: `${cheater} has sent the block, so it gives no verdict` }),
      names,
    ).default(up.filter((name) => name !== cheater)),
    toKill: several(running, names).refine((killed) => killed.length < up.length, {
      error: 'the last running node cannot be killed',
    }),
    toStart: several(ended, names),
    /** Entry texts, keyed by the node that receives each. */
    perNode: z.record(running, entry),
    /** Percentages of the hash rate, keyed by node. */
    percentages: z
      .record(known, z.number({ error: PERCENT }).min(0, { error: PERCENT }).max(100, { error: PERCENT }), {
        error: 'must be written as { node-1 = 30 }',
      })
      .refine((shares) => sumOf(shares) <= 100, {
        error: 'is more than 100 % in all',
      }),
    wallet,
    payer: wallet.refine(({ isPractice }) => isPractice, { error: 'a public key cannot pay: use a name or a node' }),
    hasCoins,
    within: z
      .number({ error: `must be a number of seconds, up to ${MAX_WITHIN}` })
      .positive({ error: `must be more than 0` })
      .max(MAX_WITHIN, { error: `must be a number of seconds, up to ${MAX_WITHIN}` })
      .default(DEFAULT_WITHIN),
    all,
    up,
    who: (nodeIds: readonly string[]): string =>
      nodeIds.length > 1 && nodeIds.length === up.length ? 'all nodes' : list(nodeIds),
  };
}

export type Kinds = ReturnType<typeof kindsOf>;
