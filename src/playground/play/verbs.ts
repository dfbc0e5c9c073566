import { z } from 'zod';
import { MinichainError } from '../../client/minichain-error.js';
import '../../common/english.js';
import { t } from '../../common/text/texts.js';
import { list } from '../../common/text/words.js';
import { isTable, shown } from '../../node/base/config/shown.js';
import { CHEATS, COIN_CHEATS, MAX, MINING_MODES } from '../../client/lab/lab-limits.js';
import { SHAPES } from '../../client/lab/lab-shapes.js';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import { plural, printable } from '../../cli/kit/output/format.js';
import { causeOf } from '../../cli/kit/ask/find-node.js';
import { limitText } from '../lab/limit-text.js';
import { shapeText } from '../lab/shape-text.js';
import { CONDITIONS, quote, type Condition } from './conditions.js';
import {
  amount,
  kindsOf,
  NEEDS_COINS,
  oneOf,
  readKeys,
  suggest,
  whole,
  type Cast,
  type Kinds,
  type Problem,
} from './kinds.js';
import { playPayment } from './play-payment.js';
import type { Stage } from './stage.js';

const MAX_BLOCKS = 1_000;

export interface StepAction {
  /** Progress text that is shown while a slow step runs. */
  readonly doing: string;
  /** Whether the step is an expectation, which is counted in the final summary. */
  readonly isExpectation: boolean;
  /**
   * Runs the step, and resolves with a human-readable description of what happened.
   * @throws CliError
   */
  readonly play: (stage: Stage) => Promise<string>;
}

type Raw = Readonly<Record<string, unknown>>;
type ReadAction = (raw: Raw, cast: Cast) => { readonly action: StepAction } | { readonly problems: readonly Problem[] };

function verb<S extends z.ZodRawShape>(
  shapeOf: (kinds: Kinds) => S,
  play: (values: z.output<z.ZodObject<S>>, stage: Stage, who: Kinds['who']) => Promise<string>,
): ReadAction {
  return (raw, cast) => {
    const kinds = kindsOf(cast);
    const read = readKeys(raw, shapeOf(kinds));
    if ('problems' in read) return read;
    const doing = Object.keys(raw).join(', ');
    return { action: { doing, isExpectation: false, play: (stage) => play(read.values, stage, kinds.who) } };
  };
}

const postToOne = verb(
  ({ entry, one }) => ({ post: entry, on: one }),
  ({ post, on }, stage) => submit([[on, post]], stage),
);

const postToEach = verb(
  ({ perNode }) => ({ post: perNode }),
  ({ post }, stage) => submit(Object.entries(post), stage),
);

async function submit(posts: readonly (readonly [nodeId: string, text: string])[], stage: Stage): Promise<string> {
  const options = { signal: stage.signal };
  await Promise.all(posts.map(([nodeId, text]) => stage.client(nodeId).call((api) => api.submit(text, options))));
  return `posted ${posts.map(([nodeId, text]) => `${quote(text)} on ${nodeId}`).join(', ')}`;
}

const pay = verb(
  ({ payer, wallet, one }) => ({
    pay: amount(),
    from: payer,
    to: wallet,
    fee: amount({ allowZero: true }).optional(),
    on: one,
  }),
  ({ pay: amountCents, fee: feeCents, ...rest }, stage) => playPayment({ ...rest, amountCents, feeCents }, stage),
);

const setLimit = verb(
  ({ running }) => ({
    limit: z.custom<number>((max) => whole(1, MAX.limit).safeParse(max).success, {
      error: `must be a whole number from 1 to ${MAX.limit}, or "off"`,
    }),
    break_away: z.boolean({ error: 'must be true or false' }).default(false),
    on: running,
  }),
  async ({ limit: max, break_away: breakAway, on }, stage, who) => {
    const limit = await stage.setLimit(on, { max, breakAway }).catch((error: unknown) => {
      const { code, problem } = causeOf(error) ?? {};
      if (code === 'no-others') throw new CliError('no node is left to break away from', EXIT.failed);
      if (code !== 'others-lack-limit') throw error;
      const step = `{ limit = ${max}, on = ${JSON.stringify(problem?.['nodeIds'])} }`;
      throw new CliError(`the other nodes need that limit first: add the step ${step}`, EXIT.failed);
    });
    return `${who(on)}: ${limitText(limit)}`;
  },
);

const liftLimit = verb(
  ({ running }) => ({ limit: z.literal('off'), on: running }),
  async ({ on }, stage, who) => {
    await stage.setLimit(on, { max: null });
    return `${who(on)}: ${limitText(undefined)}`;
  },
);

/**
 * The verbs, keyed by name. A step selects its verb with a key of that name, as in `{ mine = 1 }`. Each verb declares
 * the keys that its step accepts.
 */
export const VERBS: Readonly<Record<string, ReadAction>> = {
  say: verb(
    ({ text }) => ({ say: text }),
    async ({ say }) => printable(say),
  ),
  post: (raw, cast) => (isTable(raw['post']) ? postToEach : postToOne)(raw, cast),
  mine: verb(
    ({ one, wallet, hasCoins, within }) => ({
      mine: whole(1, MAX_BLOCKS),
      on: one,
      to: wallet.refine(() => hasCoins, { error: NEEDS_COINS }).optional(),
      within,
    }),
    async ({ mine, on, to, within }, stage) => {
      const options = { signal: stage.signal, timeoutMs: within * 1_000, to: to?.key, force: true };
      const { blocks } = await stage
        .client(on)
        .call((api) => api.mine(mine, options))
        .catch((error: unknown) => {
          if (!isTimeout(error)) throw error;
          throw new CliError(`${on} has not mined ${plural(mine, 'block')} within ${within} s`, EXIT.failed);
        });
      return `${on} mined ${plural(blocks.length, 'block')}${to === undefined ? '' : ` for ${to.name}`} and is on block ${blocks.at(-1)?.index}`;
    },
  ),
  pay: (raw, cast) => (cast.hasCoins ? pay(raw, cast) : { problems: [{ key: 'pay', text: NEEDS_COINS }] }),
  mining: verb(
    ({ known, all }) => ({
      mining: z.enum(MINING_MODES, { error: `must be "off", "entries" or "always"` }),
      on: known.default([...all]),
      hash_rate: whole(0, MAX.hashRate).default(0),
    }),
    async ({ mining, on, hash_rate: hashRate }, stage, who) => {
      await stage.setMining({ mode: mining, hashRate, nodes: on });
      const what = { off: 'only when a step says so', entries: 'what is posted', always: 'all the time' }[mining];
      const each = on.length === 1 ? '' : ' each';
      const pace = hashRate === 0 ? '' : `, at most ${plural(hashRate, 'hash', 'hashes')} a second${each}`;
      return `${who(on)} now ${on.length === 1 ? 'mines' : 'mine'} ${what}${pace}`;
    },
  ),
  shares: verb(
    ({ percentages }) => ({ shares: percentages, seconds: whole(1, MAX.blockSeconds).default(5) }),
    async ({ shares, seconds }, stage) => {
      await stage.share(shares, seconds);
      const parts = Object.entries(shares).map(([nodeId, percent]) => `${nodeId} with ${percent} % of the power`);
      return `all nodes now mine all the time, ${list(parts)}: a block in ${seconds} s`;
    },
  ),
  limit: (raw, cast) => (raw['limit'] === 'off' ? liftLimit : setLimit)(raw, cast),
  cut: verb(
    ({ known, all }) => ({
      cut: known.refine((names) => names.length < all.length, { error: 'leaves nobody on the other side' }),
    }),
    async ({ cut }, stage, who) => {
      await stage.cut(cut);
      return `cut off: ${who(cut)}`;
    },
  ),
  heal: verb(
    () => ({ heal: z.literal(true, { error: 'must be true' }) }),
    async (_, stage) => {
      await stage.heal();
      return 'healed: all links are back to normal';
    },
  ),
  slow: verb(
    ({ one }) => ({ slow: one, ms: whole(0, MAX.delayMs) }),
    async ({ slow, ms }, stage) => {
      await stage.slow(slow, ms);
      return ms === 0 ? `the links of ${slow} are back to normal` : `the links of ${slow} are slower by ${ms} ms`;
    },
  ),
  shape: (raw, cast) =>
    verb(
      () => ({ shape: oneOf('shape', SHAPES), ms: whole(0, MAX.delayMs).default(0) }),
      async ({ shape: name, ms: delayMs }, stage) => {
        await stage.setShape(name, delayMs);
        return `the network is now ${shapeText({ name, delayMs }, cast.all)}`;
      },
    )(raw, cast),
  kill: verb(
    ({ toKill }) => ({ kill: toKill }),
    async ({ kill }, stage, who) => {
      await stage.kill(kill);
      return `killed ${who(kill)}`;
    },
  ),
  start: verb(
    ({ toStart }) => ({ start: toStart }),
    async ({ start }, stage, who) => {
      await stage.start(start);
      return `started ${who(start)}`;
    },
  ),
  members: verb(
    ({ hasCoins }) => ({
      members: z
        .literal(true, { error: 'must be true' })
        .refine(() => !hasCoins, { error: 'a network with coins cannot have members' }),
    }),
    async (_, stage) => {
      await stage.giveVotes();
      return 'started again: each node is a member now, and votes';
    },
  ),
  cheat: verb(
    ({ one, up, hasCoins }) => ({
      cheat: oneOf('cheat', CHEATS)
        .refine(() => up.length > 1, {
          error: 'needs a second running node, to receive the block',
        })
        .refine((kind) => hasCoins || !COIN_CHEATS.some((name) => name === kind), { error: NEEDS_COINS }),
      on: one,
    }),
    async ({ cheat, on }, stage) => {
      await stage.cheat(on, cheat);
      return `${on} sent a bad block. ${t(`cheat.kind.${cheat}.how`)}`;
    },
  ),
  wait_until: (raw, cast) => {
    const { within, ...rest } = raw;
    const limit = readKeys('within' in raw ? { within } : {}, { within: kindsOf(cast).within });
    const read = readCondition('wait_until', rest, cast);
    if ('problems' in limit || 'problems' in read) {
      return { problems: [limit, read].flatMap((part) => ('problems' in part ? part.problems : [])) };
    }
    const seconds = limit.values.within;
    const play = (stage: Stage): Promise<string> => waitFor(read.condition, seconds, stage);
    return { action: { doing: `waiting: ${read.condition.expected}`, isExpectation: true, play } };
  },
  expect: (raw, cast) => {
    const read = readCondition('expect', raw, cast);
    if ('problems' in read) return read;
    const { expected, isFixed, check } = read.condition;
    const play = async (stage: Stage): Promise<string> => {
      const { isMet, found } = await check(stage);
      if (isMet) return found;
      const hint = isFixed ? '' : ' (wait_until would give it time)';
      throw new CliError(`expected: ${expected}; but ${found}${hint}`, EXIT.failed);
    };
    return { action: { doing: `looking: ${expected}`, isExpectation: true, play } };
  },
};

function isTimeout(error: unknown): boolean {
  return error instanceof CliError && error.cause instanceof MinichainError && error.cause.code === 'timeout';
}

/**
 * Waits until the condition is met, and resolves with a description of the state.
 * @throws CliError if the condition is not met within `seconds`.
 */
export async function waitFor({ expected, check }: Condition, seconds: number, stage: Stage): Promise<string> {
  let last = 'the nodes do not respond';
  const isMet = await stage.until(seconds * 1_000, async () => {
    const finding = await check(stage);
    last = finding.found;
    return finding.isMet;
  });
  if (isMet) return last;
  throw new CliError(`expected within ${seconds} s: ${expected}; but ${last}`, EXIT.failed);
}

/** @param raw the step, without `within`. */
function readCondition(
  key: 'wait_until' | 'expect',
  raw: Raw,
  cast: Cast,
): { readonly condition: Condition } | { readonly problems: readonly Problem[] } {
  const { [key]: word, ...rest } = raw;
  const words = Object.keys(CONDITIONS);
  if (typeof word !== 'string' || word === '') {
    return { problems: [{ key, text: `needs a condition, got ${shown(word)}${suggest('', words)}` }] };
  }
  if (!words.includes(word))
    return { problems: [{ key, text: `there is no condition ${shown(word)}${suggest(word, words)}` }] };
  return CONDITIONS[word]!(rest, cast);
}
