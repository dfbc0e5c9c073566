import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { KeptChains } from '../chains/kept-chains.js';
import { planCluster } from './plan-cluster.js';
import { withMembers } from './with-members.js';

const SHIPPED = join(import.meta.dirname, '../../../../config');

it('withMembers creates the network, list and keys once, makes later nodes non-voting, and gives lab chains no members', () => {
  const dataDir = temporaryDirectory();
  const plan = (nodes: number) => withMembers(planCluster({ nodes, configDir: SHIPPED, dataDir, env: {} }));
  const first = plan(3).map(({ config }) => config);
  expect(first.map(({ node }) => node.dataDir)).toEqual([1, 2, 3].map((n) => join(dataDir, `members/node${n}`)));
  expect(first[0]!.network.name).toMatch(/^members-[0-9a-f]{8}$/);
  expect(first[0]!.members.list!.file.lines.map(({ names }) => names[0])).toEqual(['node-1', 'node-2', 'node-3']);
  const keysOf = (configs: typeof first) =>
    configs.map(({ members }) => members.key && Buffer.from(members.key.publicKey));
  expect(new Set(keysOf(first).map(String)).size).toBe(3);

  const later = plan(4);
  const configs = later.map(({ config }) => config);
  expect(keysOf(configs)).toEqual([...keysOf(first), undefined]);
  expect(configs.map(({ network }) => network.name)).toEqual(Array(4).fill(first[0]!.network.name));
  expect(configs[3]!.members.list).toEqual(first[0]!.members.list);

  const chains = new KeptChains(later, (text) => expect.fail(text));
  const [other] = chains.plan(chains.create({ difficulty: 4, retargetInterval: 0, targetSpacingSeconds: 10 }));
  expect(other!.config.members).toEqual({ list: undefined, key: undefined, votesPath: undefined });
});
