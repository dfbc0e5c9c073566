import { z } from 'zod';
import type { CheatVerdict, TransactionStatus, TreeBlock } from '../../client/answers.js';
import { undefinedIfMissing } from '../../client/minichain-error.js';
import '../../common/english.js';
import { partsOf } from '../../common/text/parts.js';
import { describeState } from '../../common/chain-words/payment-state.js';
import { list } from '../../common/text/words.js';
import { formatAmount } from '../../consensus/coins/amount.js';
import { plural, printable, shortHash } from '../../cli/kit/output/format.js';
import { outcomeText, penaltyText, RULE_FILES } from '../cheats/rules.js';
import type { SeenBlock } from './chains.js';
import {
  amount,
  kindsOf,
  NEEDS_COINS,
  oneOf,
  paymentName,
  readKeys,
  whole,
  type Cast,
  type Kinds,
  type Problem,
} from './kinds.js';
import type { Stage } from './stage.js';

const MAX_SHOWN_TEXT = 60;
/** Query for the largest mempool page that one request can return. */
const PENDING = { query: { limit: 1_000 } };

interface Finding {
  readonly isMet: boolean;
  /** Human-readable description of the actual state, whether or not the condition is met. */
  readonly found: string;
}

export interface Condition {
  /** Human-readable description of the expected state. */
  readonly expected: string;
  /** Whether waiting cannot change the finding. */
  readonly isFixed?: boolean;
  readonly check: (stage: Stage) => Promise<Finding>;
}

type ReadCondition = (
  raw: object,
  cast: Cast,
) => { readonly condition: Condition } | { readonly problems: readonly Problem[] };

function condition<S extends z.ZodRawShape>(
  shapeOf: (kinds: Kinds) => S,
  make: (values: z.output<z.ZodObject<S>>, who: Kinds['who']) => Condition,
): ReadCondition {
  return (raw, cast) => {
    const kinds = kindsOf(cast);
    const read = readKeys(raw, shapeOf(kinds));
    return 'problems' in read ? read : { condition: make(read.values, kinds.who) };
  };
}

/** The conditions, keyed by the value of `wait_until` or `expect`. */
export const CONDITIONS: Readonly<Record<string, ReadCondition>> = {
  connected: condition(
    ({ running }) => ({ on: running }),
    ({ on }, who) => ({
      expected: `${who(on)} are connected`,
      check: async (stage) => {
        const [reached = []] = partsOf(on, (one, other) => stage.mayLink(one, other));
        const apart = on.filter((nodeId) => !reached.includes(nodeId));
        if (apart.length > 0)
          return { isMet: false, found: `the shape has no link from ${who(reached)} to ${who(apart)}` };
        const peers = await Promise.all(on.map((nodeId) => stage.ask(nodeId, 'GET /peers', {})));
        const peerIds = peers.map((all) => all.peers.filter(({ connected }) => connected).map(({ id }) => id));
        const pairs = on.flatMap((one, i) => on.slice(i + 1).map((other, j) => ({ one, other, i, j: i + 1 + j })));
        const missing = pairs.filter(
          ({ one, other, i, j }) =>
            stage.mayLink(one, other) && (!peerIds[i]!.includes(other) || !peerIds[j]!.includes(one)),
        );
        if (missing.length === 0) return { isMet: true, found: `${who(on)} are connected` };
        const links = missing.map(({ one, other }) => `${one} with ${other}`).join(', ');
        return { isMet: false, found: `not connected: ${links}` };
      },
    }),
  ),
  agree: condition(
    ({ running }) => ({ on: running }),
    ({ on }, who) => ({
      expected: `${who(on)} agree`,
      check: async (stage) => {
        const tips = await stage.fetchTips(on);
        const isMet = tips.every(({ hash }) => hash === tips[0]!.hash);
        return { isMet, found: isMet ? `${who(on)} agree on block ${tips[0]!.height}` : placesOf(on, tips) };
      },
    }),
  ),
  split: condition(
    ({ running }) => ({ on: running }),
    ({ on }, who) => ({
      expected: `${who(on)} are on different branches`,
      check: async (stage) => {
        const tips = await stage.fetchTips(on);
        const forks = tips.flatMap((one) => tips.map((other) => stage.chains.forkOf(one, other)));
        const fork = forks.find((height) => height !== undefined);
        const places = placesOf(on, tips);
        return {
          isMet: fork !== undefined,
          found: fork === undefined ? places : `a fork after block ${fork}: ${places}`,
        };
      },
    }),
  ),
  reorganised: condition(
    ({ running }) => ({ on: running.unwrap().optional() }),
    ({ on }, who) => ({
      expected: `${on === undefined ? 'a node has' : `${who(on)} ${on.length === 1 ? 'has' : 'have'}`} changed to another branch`,
      check: async (stage) => {
        const nodeIds = on ?? stage.up;
        await stage.fetchTips(nodeIds);
        const changed = nodeIds.filter((nodeId) => stage.chains.undoneOn(nodeId) !== undefined);
        const isMet = on === undefined ? changed.length > 0 : changed.length === on.length;
        if (changed.length === 0) return { isMet, found: `no block has left the chain of ${list(nodeIds)}` };
        const undone = changed.map((nodeId) => `${nodeId} (${plural(stage.chains.undoneOn(nodeId)!, 'block')} undone)`);
        if (isMet) for (const nodeId of changed) stage.chains.acknowledge(nodeId);
        return { isMet, found: `changed to another branch: ${list(undone)}` };
      },
    }),
  ),
  block: condition(
    ({ running }) => ({ number: whole(0, 1_000_000), on: running }),
    ({ number, on }, who) => {
      const expected = `${who(on)} ${on.length === 1 ? 'has' : 'have'} block ${number}`;
      return {
        expected,
        check: async (stage) => {
          const tips = await stage.fetchTips(on);
          const isMet = tips.every(({ height }) => height >= number);
          return { isMet, found: isMet ? expected : placesOf(on, tips) };
        },
      };
    },
  ),
  refuses: condition(
    ({ running }) => ({ number: whole(1, 1_000_000), on: running }),
    ({ number, on }, who) => ({
      expected: `block ${number} is on a branch that the limit of ${who(on)} forbids`,
      check: async (stage) => {
        const query = { from: number, to: number };
        const trees = await Promise.all(on.map((nodeId) => stage.ask(nodeId, 'GET /forks', { query })));
        const refusals = trees.map(
          ({ blocks }) => blocks.find(({ height, refusal }) => height === number && refusal)?.refusal,
        );
        const groups = Map.groupBy(on, (_, i) => describeRefusal(number, refusals[i]));
        const found = [...groups].map(([text, nodeIds]) => `${who(nodeIds)} ${text}`).join('; ');
        return { isMet: !refusals.includes(undefined), found };
      },
    }),
  ),
  ahead: condition(
    ({ one }) => ({ on: one, by: whole(1, 1_000).default(1) }),
    ({ on, by }) => ({
      expected: `${on} is ${plural(by, 'block')} ahead of all others`,
      check: async (stage) => {
        const tips = await stage.fetchTips(stage.up);
        const heights = new Map(stage.up.map((nodeId, i) => [nodeId, tips[i]!.height]));
        const others = [...heights].filter(([nodeId]) => nodeId !== on).map(([, height]) => height);
        return { isMet: heights.get(on)! >= Math.max(0, ...others) + by, found: placesOf(stage.up, tips) };
      },
    }),
  ),
  harder: condition(
    ({ one }) => ({ on: one }),
    ({ on }) => ({
      expected: 'a block takes more work than the first one',
      check: async (stage) => {
        const [tip] = await stage.fetchTips([on]);
        const first = [...stage.chains.back(tip!)].at(-1)!;
        const times = 16 ** (tip!.difficulty - first.difficulty);
        return { isMet: times > 1, found: `block ${tip!.height} took ${times.toFixed(1)} times the work of the first` };
      },
    }),
  ),
  final: condition(
    ({ running }) => ({ on: running }),
    ({ on }, who) => ({
      expected: `the newest block is final on ${who(on)}`,
      check: async (stage) => {
        const all = await Promise.all(on.map((nodeId) => stage.ask(nodeId, 'GET /status', {})));
        const isMet = all.every(({ tip, final }) => tip === final?.hash);
        const found = all.map(({ final }, i) => `${final === null ? 'nothing' : `block ${final.height}`} on ${on[i]}`);
        return { isMet, found: `final: ${found.join(', ')}` };
      },
    }),
  ),
  confirmed: entriesAre('confirmed', 'in a block', 'in the same block'),
  pending: entriesAre('pending', 'waiting in the mempool'),
  unknown: entriesAre('unknown', 'unknown'),
  earlier: condition(
    ({ entry, running }) => ({ entry, than: entry, on: running }),
    ({ entry, than, on }, who) => ({
      expected: `${quote(entry)} is in the chain before ${quote(than)} on ${who(on)}`,
      check: async (stage) => {
        const tips = await stage.fetchTips(on);
        const wrong = tips.findIndex((tip) => {
          const texts = [...stage.chains.back(tip)].reverse().flatMap((block) => block.texts);
          return !texts.includes(entry) || !texts.includes(than) || texts.indexOf(entry) > texts.indexOf(than);
        });
        const shown = wrong < 0 ? on : [on[wrong]!];
        const found = [await describeEntry(stage, entry, shown, who), await describeEntry(stage, than, shown, who)];
        return { isMet: wrong < 0, found: found.join(', ') };
      },
    }),
  ),
  balance: (raw, cast) =>
    cast.hasCoins ? balanceIs(raw, cast) : { problems: [{ key: undefined, text: `"balance" ${NEEDS_COINS}` }] },
  dropped: (raw, cast) => {
    const { from, to } = raw as Readonly<Record<string, unknown>>;
    const name = typeof from === 'string' && typeof to === 'string' ? paymentName(from, to) : undefined;
    if (name === undefined || cast.payments?.has(name)) return paymentIsDropped(raw, cast);
    return { problems: [{ key: undefined, text: `"dropped" needs an earlier pay step ${printable(name)}` }] };
  },
  refused: (raw, cast) => {
    const { cheater, up } = cast;
    if (cheater === undefined) return { problems: [{ key: undefined, text: '"refused" needs an earlier cheat step' }] };
    if (up.every((nodeId) => nodeId === cheater)) {
      return { problems: [{ key: undefined, text: `"refused" needs a running node other than ${cheater}` }] };
    }
    return refusedBlockOf(cheater)(raw, cast);
  },
};

const balanceIs = condition(
  ({ wallet, running }) => ({ of: wallet, is: amount({ allowZero: true }), on: running }),
  ({ of, is, on }, who) => ({
    expected: `${of.name} can spend ${formatAmount(is)} on ${who(on)}`,
    check: async (stage) => {
      const input = { params: { key: of.key }, query: { limit: 1 } };
      const wallets = await Promise.all(on.map((nodeId) => stage.ask(nodeId, 'GET /wallets/:key', input)));
      const found = wallets.map(({ spendableCents, pendingCents, immatureCents }) => {
        const others = Object.entries({ pending: pendingCents, immature: immatureCents })
          .filter(([, cents]) => cents > 0)
          .map(([state, cents]) => `${formatAmount(cents)} ${state}`);
        return formatAmount(spendableCents) + (others.length === 0 ? '' : ` (and has ${list(others)})`);
      });
      const isMet = wallets.every(({ spendableCents }) => spendableCents === is);
      return { isMet, found: `${of.name} can spend ${byNode(found, on, who)}` };
    },
  }),
);

const paymentIsDropped = condition(
  ({ payer, wallet, running }) => ({ from: payer, to: wallet, on: running }),
  ({ from, to, on }, who) => ({
    expected: `the payment ${from.name} → ${to.name} is dropped on ${who(on)}`,
    check: async (stage) => {
      const id = stage.payments.get(paymentName(from.text, to.text)) ?? '';
      const views = await Promise.all(on.map((nodeId) => transactionOn(stage, nodeId, id)));
      const found = views.map((view) => {
        if (view === undefined) return 'unknown';
        const { brief } = describeState(view);
        if (view.conflictsWith == null) return brief;
        const [rival = shortHash(view.conflictsWith)] =
          [...stage.payments].find(([, own]) => own === view.conflictsWith) ?? [];
        return `${brief} (the payment ${printable(rival)})`;
      });
      const isMet = views.every((view) => view?.status === 'dropped');
      return { isMet, found: `the payment ${from.name} → ${to.name} is ${byNode(found, on, who)}` };
    },
  }),
);

/** Resolves to undefined if the node does not know the transaction. */
function transactionOn(stage: Stage, nodeId: string, id: string): Promise<TransactionStatus | undefined> {
  return stage.client(nodeId).call(async (api) => {
    const answer = api.ask('GET /transactions/:id', { params: { id } }, { signal: stage.signal });
    return (await answer.catch(undefinedIfMissing))?.body;
  });
}

/** Returns a text such as "5 on shop and bank, 0 on eve". */
function byNode(findings: readonly string[], on: readonly string[], who: Kinds['who']): string {
  const groups = Map.groupBy(on, (_, i) => findings[i]);
  return [...groups].map(([finding, nodeIds]) => `${finding} on ${who(nodeIds)}`).join(', ');
}

function refusedBlockOf(cheater: string): ReadCondition {
  return condition(
    ({ receivers }) => ({ rule: oneOf('rule', Object.keys(RULE_FILES)).optional(), on: receivers }),
    ({ rule, on }) => ({
      expected: `${list(on)} refused the block of ${cheater}${rule === undefined ? '' : ` with ${rule}`}`,
      isFixed: true,
      check: async (stage) => {
        const verdicts = on.map((nodeId) => stage.verdictOf(nodeId));
        const isMet = verdicts.every((one) => one?.result === 'rejected' && (rule === undefined || one.code === rule));
        const groups = Map.groupBy(on, (_, i) => describeVerdict(verdicts[i], cheater));
        return { isMet, found: [...groups].map(([text, nodeIds]) => `${list(nodeIds)} ${text}`).join(' ') };
      },
    }),
  );
}

function describeVerdict(verdict: CheatVerdict | undefined, cheater: string): string {
  if (verdict === undefined) return 'did not get it.';
  const outcome = `${outcomeText(verdict)}${verdict.code === '' ? '' : ` (${verdict.code})`}.`;
  return printable(`${outcome} ${penaltyText(verdict, cheater) ?? ''}`.trimEnd());
}

function describeRefusal(height: number, refusal: TreeBlock['refusal']): string {
  if (refusal === undefined) return `refused no block ${height}`;
  const blocks = refusal.height === height ? `block ${height}` : `blocks ${refusal.height} to ${height}`;
  return `refused ${blocks} (block ${refusal.height}: ${printable(refusal.reason)})`;
}

type EntryState = 'confirmed' | 'pending' | 'unknown';

function entriesAre(state: EntryState, wording: string, forSeveralNodes = wording): ReadCondition {
  const wordingFor = (on: readonly string[]): string => (on.length === 1 ? wording : forSeveralNodes);
  return condition(
    ({ entries, running }) => ({ entry: entries, on: running }),
    ({ entry, on }, who) => ({
      expected: `${list(entry.map(quote))} ${entry.length === 1 ? 'is' : 'are'} ${wordingFor(on)} on ${who(on)}`,
      check: async (stage) => {
        const found: string[] = [];
        let isMet = true;
        for (const text of entry) {
          const places = await placesOfEntry(stage, text, on);
          isMet &&= places.every((place) => place.state === state && place.where === places[0]!.where);
          found.push(describePlaces(text, on, places, who));
        }
        return { isMet, found: found.join('; ') };
      },
    }),
  );
}

interface EntryPlace {
  readonly state: EntryState | 'repeated';
  /** Hashes of the blocks that contain the entry. */
  readonly where: string;
  readonly wording: string;
}

/** Finds the entry's location on each of the nodes. */
function placesOfEntry(stage: Stage, text: string, on: readonly string[]): Promise<EntryPlace[]> {
  return Promise.all(
    on.map(async (nodeId) => {
      // Read the mempool before the chain. In the opposite order, an entry that is mined between the two reads would be
      // found in neither.
      const { entries } = await stage.ask(nodeId, 'GET /mempool', PENDING);
      const [tip] = await stage.fetchTips([nodeId]);
      const blocks = [...stage.chains.back(tip!)].flatMap((block) =>
        block.texts.flatMap((own) => (own === text ? block : [])),
      );
      const where = blocks.map(({ hash }) => hash).join();
      if (blocks.length > 1) return { state: 'repeated', where, wording: `in the chain ${blocks.length} times` };
      if (blocks.length === 1) return { state: 'confirmed', where, wording: `in block ${blocks[0]!.height}` };
      const isPending = entries.some(({ data }) => data === text);
      return isPending
        ? { state: 'pending', where, wording: 'pending' }
        : { state: 'unknown', where, wording: 'unknown' };
    }),
  );
}

async function describeEntry(stage: Stage, text: string, on: readonly string[], who: Kinds['who']): Promise<string> {
  return describePlaces(text, on, await placesOfEntry(stage, text, on), who);
}

/** Returns a text such as '"Tx1" is in block 2 on node-1 and node-2, pending on node-3'. */
function describePlaces(text: string, on: readonly string[], places: readonly EntryPlace[], who: Kinds['who']): string {
  const groups = Map.groupBy(on.keys(), (i) => `${places[i]!.wording}\0${places[i]!.where}`);
  const wordings = [...groups.values()].map(([first]) => places[first!]!.wording);
  const said = [...groups.values()].map((indices) => {
    const { wording, where } = places[indices[0]!]!;
    // Add the hash to distinguish two blocks of the same height.
    const hash = wordings.filter((other) => other === wording).length > 1 ? ` (${shortHash(where)})` : '';
    return `${wording}${hash} on ${who(indices.map((i) => on[i]!))}`;
  });
  return `${quote(text)} is ${said.join(', ')}`;
}

/** Returns a text such as "eve is on block 3, shop and bank are on block 1". */
function placesOf(on: readonly string[], tips: readonly SeenBlock[]): string {
  const groups = [...Map.groupBy(on.keys(), (i) => tips[i]!.hash).values()];
  return groups
    .map((indices) => {
      const { hash, height } = tips[indices[0]!]!;
      const isTie = groups.some(([other]) => tips[other!]!.hash !== hash && tips[other!]!.height === height);
      const where = isTie ? `block ${height} (${shortHash(hash)})` : `block ${height}`;
      return `${list(indices.map((i) => on[i]!))} ${indices.length === 1 ? 'is' : 'are'} on ${where}`;
    })
    .join(', ');
}

export function quote(text: string): string {
  return `"${printable(text, MAX_SHOWN_TEXT)}"`;
}
