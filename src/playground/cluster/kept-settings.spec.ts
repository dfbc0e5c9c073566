import { expect, it } from 'vitest';
import type { SettingChange } from '../lab/in-node/cluster-port.js';
import { KeptSettings } from './kept-settings.js';

const IDS = ['a', 'b'];
const OFF: SettingChange = { kind: 'mining', mode: 'off' };
const ALWAYS: SettingChange = { kind: 'mining', mode: 'always' };
const RACE: SettingChange = { kind: 'shares', shares: [], hashRate: 100 };

it('gives an added node a setting once all nodes have it, and keeps a later exception', () => {
  const kept = new KeptSettings();
  kept.setFor('a', OFF, IDS);
  expect(kept.changesFor('added')).toEqual([]);
  kept.setFor('b', OFF, IDS);
  kept.setFor('a', ALWAYS, IDS);
  expect([kept.changesFor('added'), kept.changesFor('a')]).toEqual([[OFF], [OFF, ALWAYS]]);
});

it('keeps a race until all running nodes have left it', () => {
  const kept = new KeptSettings();
  kept.setFor('a', OFF, IDS);
  kept.setForAll(RACE);
  kept.setFor('b', OFF, IDS);
  kept.endDesertedRace(IDS);
  expect(IDS.map((id) => kept.changesFor(id).at(-1))).toEqual([RACE, OFF]);
  kept.endDesertedRace(['b']);
  expect(kept.changesFor('added')).toEqual([]);
});

it('returns to the lasting setting when a lease ends, and does not grow', () => {
  const kept = new KeptSettings();
  kept.setForAll(OFF);
  for (const lease of ['one', 'two']) kept.setForAll({ ...ALWAYS, lease });
  expect(kept.changesFor('a')).toHaveLength(2);
  kept.end('two');
  expect(kept.changesFor('a')).toEqual([OFF]);
});
