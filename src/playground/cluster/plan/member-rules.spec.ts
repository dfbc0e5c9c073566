import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { run } from '../../../../test/support/cli-rig.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { MEMBER_DIFFICULTY } from '../../../node/base/config/schema.js';
import { KeptChains } from '../chains/kept-chains.js';
import type { RuleFlags } from './member-rules.js';
import { planCluster, type PlannedNode } from './plan-cluster.js';
import { withMembers } from './with-members.js';

const SHIPPED = join(import.meta.dirname, '../../../../config');

let dataDir: string;
beforeEach(() => {
  dataDir = temporaryDirectory();
});

function plan(flags: RuleFlags = {}, env: Record<string, string> = {}): PlannedNode[] {
  return withMembers(planCluster({ nodes: 3, configDir: SHIPPED, dataDir, env }), flags);
}

function expectRules(nodes: readonly PlannedNode[], difficulty: number, fastBlocks: boolean): void {
  const rules = { difficulty, fastBlocks };
  expect(nodes.map(({ config }) => config.blockchain)).toMatchObject([rules, rules, rules]);
}

it('a new network has fast blocks and the low difficulty', () => {
  expectRules(plan(), MEMBER_DIFFICULTY, true);
});

it('flags choose other rules, which later runs keep and cannot change', () => {
  expectRules(plan({ difficulty: 6, fastBlocks: false }, { MINICHAIN_BLOCKCHAIN_DIFFICULTY: '5' }), 6, false);
  expectRules(plan(), 6, false);
  expect(() => plan({ difficulty: 5 })).toThrow('has difficulty = 6 and fast_blocks = false');
  expect(() => plan({}, { MINICHAIN_BLOCKCHAIN_FAST_BLOCKS: 'true' })).toThrow('cannot change');
});

it('the environment chooses other rules', () => {
  expectRules(plan({}, { MINICHAIN_BLOCKCHAIN_DIFFICULTY: '5' }), 5, true);
});

it('a configuration that retargets keeps its difficulty and gets no fast blocks', () => {
  expectRules(plan({}, { MINICHAIN_BLOCKCHAIN_RETARGET_INTERVAL: '10' }), 4, false);
});

it('a folder of an earlier release keeps the rules of the configuration', () => {
  plan();
  rmSync(join(dataDir, 'members/rules.toml'));
  expectRules(plan(), 4, false);
});

it('the lab can switch from a network with fast blocks to a chain that retargets', () => {
  const chains = new KeptChains(plan(), (text) => expect.fail(text));
  expectRules(chains.plan(chains.create({ difficulty: 2, retargetInterval: 5, targetSpacingSeconds: 2 })), 2, false);
});

it.each([[['--difficulty', '2']], [['--no-fast-blocks']]])('cluster %j needs --members', async (flags) => {
  expect(await run(['cluster', ...flags])).toMatchObject({ code: 2, err: expect.stringContaining('need --members') });
});
