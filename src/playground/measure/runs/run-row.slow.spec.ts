import { describe, expect, it } from 'vitest';
import { Race } from '../../assignments/race.js';
import { combinations, type ExperimentName, type Row } from '../experiments.js';
import type { RunOptions } from './run.js';
import { runRow } from './run-row.js';

/** The seed is fixed, because a correct formula lies outside one interval in 20. */
function measure(name: ExperimentName, given: Record<string, number>, options: Partial<RunOptions> = {}): Promise<Row> {
  const [values] = combinations(name, Object.fromEntries(Object.entries(given).map(([key, one]) => [key, [one]])));
  return runRow(name, values!, { seed: 1, ...options });
}

/** Returns the names of the formulas that lie within the row's interval. */
function confirmed({ measured: { low, high }, formulas }: Row): string[] {
  return Object.entries(formulas).flatMap(([name, value]) => (low <= value && value <= high ? name : []));
}

describe('double-spend', () => {
  it('agrees with its formula', async () => {
    expect(confirmed(await measure('double-spend', { share: 0.3, trials: 300 }))).toContain('these rules');
  });

  it('lets Eve lose every tie, because a node keeps the branch that it saw first', async () => {
    const row = await measure('double-spend', { share: 0.3, confirmations: 1, premined: 0, lead: 0, trials: 200 });
    expect(row.formulas['these rules']).toBeCloseTo(0.09, 12);
    expect(confirmed(row)).toEqual(['these rules']);
  });

  it('gives the same row with and without links, and its first trial as blocks', async () => {
    const given = { share: 0.4, trials: 15 };
    const row = await measure('double-spend', given);
    expect(await measure('double-spend', given, { usesLinks: true })).toEqual(row);
    const first = await measure('double-spend', { ...given, trials: 1 });
    expect(first.sample).toEqual(row.sample);
    const keepers = new Set(first.sample.flatMap(({ miner, isKept }) => (isKept ? miner : [])));
    expect([...keepers]).toEqual([first.measured.value === 1 ? 'eve' : 'honest']);
  });
});

describe('selfish', () => {
  it('agrees with Eyal and Sirer, and beats honest mining', async () => {
    const row = await measure('selfish', { share: 0.42, honest: 1, blocks: 800 });
    expect([row.details['gamma'], confirmed(row)]).toEqual([0, ['Eyal and Sirer']]);
  });

  it('gives an attacker with fast links all nodes but the finder, and repeats a seed', async () => {
    const given = { share: 0.35, eveDelay: 1, blocks: 80 };
    const row = await measure('selfish', given);
    expect(row.details['gamma']).toBeCloseTo(2 / 3);
    expect(await measure('selfish', given)).toEqual(row);
  });

  it.each([
    ['that of the paper', false],
    ['one that abandons its ties', true],
  ])('tells a strategy its lead, and reports a block on its branch only in a tie: %s', async (_, abandons) => {
    const seen = { yours: 0, wrong: 0, gamma: 0 };
    const withStrategy: RunOptions['withStrategy'] = ({ gamma }, use) => {
      seen.gamma = gamma;
      const race = new Race({ alpha: 0, gamma: 0, seed: 0 });
      let isTie = false;
      return use((event, lengths) => {
        if (event.found === 'you') race.own += 1;
        else if (event.on === 'theirs') race.others += 1;
        else [race.own, race.others, seen.yours] = [race.own - race.others, 1, seen.yours + 1];
        // If the others build on a block that Eve has abandoned, both real branches are longer than the protocol says.
        if (race.own - race.others !== lengths.own - lengths.others) seen.wrong += 1;
        if (event.found === 'others' && event.on === 'yours' && !isTie) seen.wrong += 1;
        const isAbandoned = abandons && event.found === 'you' && race.others > 0;
        const action =
          isAbandoned || race.own < race.others
            ? 'give-up'
            : race.others > 0 && race.own - race.others < 2
              ? 'publish'
              : 'keep';
        if (event.found === 'others') isTie = action === 'publish' && race.own === race.others;
        if (race.decide(action)) isTie = false;
        return action;
      });
    };
    await measure('selfish', { share: 0.35, honest: 2, eveDelay: 1, blocks: 150 }, { withStrategy });
    expect(seen).toMatchObject({ wrong: 0, gamma: 0.5 });
    expect(seen.yours).toBeGreaterThan(0);
  });
});

describe('stale', () => {
  it('agrees with its formula', async () => {
    const row = await measure('stale', { interval: 2, nodes: 5, blocks: 200 });
    expect(confirmed(row)).toEqual(['d/(d+T)']);
    expect(row.measured.low).toBeGreaterThan(0.05);
  });

  it('costs a miner with slow links its blocks', async () => {
    const { earnings } = await measure('stale', { interval: 2, nodes: 4, delay: 10, slow: 2_000, blocks: 200 });
    expect(earnings!.stale.first.low).toBeGreaterThan(earnings!.stale.others.high);
    expect(earnings!.miners[0]!.earned.high).toBeLessThan(0.25);
    expect(earnings!.miners.reduce((sum, { earned }) => sum + earned.value, 0)).toBeCloseTo(1, 12);
  });
});

it('retarget agrees with its formula, and misses the target', async () => {
  expect(confirmed(await measure('retarget', { period: 8, periods: 100 }))).toEqual(['T N/(N-2)']);
});
