import { describe, expect, it, onTestFinished } from 'vitest';
import { accept, genesisNode, mineOn, openChain } from '../../../../../test/support/chain-builders.js';
import { planOf, standingAt, type GivenFacts } from '../../../../../test/support/plans.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { EventHub } from '../../../../node/base/common/event-hub.js';
import type { MinerService } from '../../../../node/core/miner/miner.service.js';
import type { MembersEventMap } from '../members.events.js';
import { MemberMining } from './member-mining.js';

type Step =
  /** A time to let pass. */
  | number
  /** The members make the tip final. */
  | 'final'
  /** A voting step. */
  | { readonly plan: GivenFacts }
  /** A new tip with this many entries, which leaves the mempool empty. */
  | { readonly block: number; readonly entryBytes?: number }
  /** The mempool now has this many entries. */
  | { readonly entries: number; readonly bytes?: number };

/** Returns what a miner would do after the steps. It looks only when it is woken, as the real one does. */
async function minerAfter(steps: readonly Step[]): Promise<string> {
  const node = openChain();
  onTestFinished(() => node.close());
  const { chain } = node;
  const clock = new VirtualClock();
  const events = new EventHub<MembersEventMap>((error) => expect.unreachable(String(error)));
  const mempool = { size: 0, bytes: 0, pendingSinceMs: Infinity };
  let [facts, standing, seen]: [GivenFacts, ReturnType<typeof standingAt>, string] = [{}, standingAt(chain.tip), ''];
  const wake = (): void => {
    mining.update(true, mining.role !== 'standby' && mempool.size > 0);
    seen = mining.isPausing ? `${mining.role}, pausing` : mining.role;
  };
  const miner = { wake, status: { hashRate: 0, maxHashRate: 0 } as MinerService['status'] };
  const plan = () => planOf({ standing, ...facts });
  const mining = new MemberMining({ chain, clock, events, mempool, miner, plan });
  chain.events.on('tip', (change) => mining.onTip(change));
  wake();

  for (const step of steps) {
    if (typeof step === 'number') await clock.advance(step);
    else if (step === 'final') {
      standing = standingAt(chain.tip);
      events.emit('final', chain.tip);
    } else if ('plan' in step) {
      facts = step.plan;
      events.emit('stepped', undefined);
    } else {
      if ('entries' in step) {
        const pendingSinceMs = Math.min(mempool.pendingSinceMs, clock.monotonicMs());
        Object.assign(mempool, { size: step.entries, bytes: step.bytes ?? step.entries, pendingSinceMs });
      } else {
        const texts = Array.from({ length: step.block }, () => 'x'.repeat(step.entryBytes ?? 1));
        accept(chain, mineOn(chain.tip, texts));
        Object.assign(mempool, { size: 0, bytes: 0, pendingSinceMs: Infinity });
      }
      wake();
    }
  }
  return seen;
}

type Row = [string, Step[], string];
const check = async (_: string, steps: Step[], expected: string) => expect(await minerAfter(steps)).toBe(expected);

const entry = { entries: 1 };
const block = { block: 1 };
const byWork = (facts: GivenFacts = {}): Step => ({ plan: { ...facts, isOn: false } });

describe('with a proposer', () => {
  const proposes = { plan: { proposer: 'bolt', needsOwnBlock: true } };
  it.each<Row>([
    ['another member may mine empty blocks while no entry waits', [], 'standby'],
    ['it never mines entries, however long they wait', [entry, 60_000], 'standby, pausing'],
    ['a new proposer starts at once', [entry, 1_000, proposes], 'lead'],
    ['the old proposer stops at once', [entry, proposes, { plan: { proposer: 'corp' } }], 'standby, pausing'],
    ['the proposer does not mine on an uncertified block', [proposes, block, entry, 60_000], 'lead, pausing'],
    ['it goes on when that block is final', [proposes, block, entry, 'final'], 'lead'],
    ['each node mines its own entries if no member mines', [{ plan: { miners: [] } }, entry], 'alone'],
  ])('%s', check);
});

describe('by chain work', () => {
  const first = { self: 'acme' };
  const lacksFinal = { standing: { ...standingAt(genesisNode()), missingFinalBlock: 'final' } };
  const largeBlocks = Array.from({ length: 3 }, () => ({ block: 90, entryBytes: 8_000 }));
  it.each<Row>([
    ['the first member mines at once', [byWork(first), entry], 'lead'],
    ['the second gives it one turn', [byWork(), entry, 999], 'standby'],
    ['and then takes over', [byWork(), entry, 1_000], 'lead'],
    ['a block ends the takeover', [byWork(), entry, 1_000, block, entry], 'standby'],
    ['each node mines its own entries if no member mines', [byWork({ miners: [] }), entry], 'alone'],
    ['no node mines while it lacks a final block', [byWork(lacksFinal), entry, 60_000], 'lead, pausing'],
    ['it goes on when that block has arrived', [byWork(lacksFinal), entry, 60_000, byWork()], 'lead'],
    ['a member mines on uncertified blocks', [byWork(first), block, entry], 'lead'],
    ['but not during a warm-up', [byWork({ ...first, ruleState: 'warming-up' }), block, entry], 'lead, pausing'],
    ["and not beyond two full blocks' worth", [byWork(first), ...largeBlocks, entry, 60_000], 'lead, pausing'],
    [
      'except before the list is in the log',
      [byWork({ ...first, ruleState: 'version-zero' }), ...largeBlocks, entry, 60_000],
      'lead',
    ],
  ])('%s', check);
});

describe('after a block with the entries of ten writers, the miner', () => {
  const busy = [byWork({ self: 'acme' }), { block: 10 }, entry];
  it.each<Row>([
    ['collects entries while the block is not final', [...busy, 199], 'lead, pausing'],
    ['collects for at most 200 ms', [...busy, 200], 'lead'],
    ['waits 1 ms for each writer once the block is final', [...busy, 50, 'final', 9], 'lead, pausing'],
    ['waits no longer than that', [...busy, 50, 'final', 10], 'lead'],
    ['starts as soon as all writers are back', [...busy, 50, 'final', { entries: 11 }], 'lead'],
    ['starts as soon as the entries fill a block', [...busy, { entries: 2, bytes: 32_768 }], 'lead'],
  ])('%s', check);
});

describe('after a block that has ended inside a posted list, the miner', () => {
  const cut = [byWork({ self: 'acme' }), { block: 250 }];
  it.each<Row>([
    ['waits a little for other writers', [...cut, { entries: 50 }, 'final', 63], 'lead, pausing'],
    ["does not wait on for the list's writers", [...cut, { entries: 50 }, 'final', 64], 'lead'],
    ['does not wait at all if the rest is worth a round', [...cut, { entries: 500 }, 'final'], 'lead'],
  ])('%s', check);
});
