import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { removableDirectory } from '../../../../test/support/removable-directory.js';
import { KeptChains } from './kept-chains.js';
import { planCluster } from '../plan/plan-cluster.js';

const RULES = { difficulty: 2, retargetInterval: 10, targetSpacingSeconds: 5 };

let directory: ReturnType<typeof removableDirectory>;
let warnings: string[];
beforeEach(() => {
  directory = removableDirectory();
  warnings = [];
});
afterEach(() => directory.remove());

function open(env: Record<string, string> = {}): KeptChains {
  const nodes = planCluster({ nodes: 2, configDir: 'config', dataDir: directory.path, env });
  return new KeptChains(nodes, (text) => warnings.push(text));
}

it('a chain keeps its rules when the configuration changes, and its nodes have separate data directories', () => {
  const made = open({ MINICHAIN_BLOCKCHAIN_MAX_BLOCK_BYTES: '50000' }).create(RULES);
  expect(made.rules).toEqual({ ...RULES, maxBlockBytes: 50_000 });
  expect(made.name).toMatch(/^lab-\d{8}-\d{6}$/);
  const checkpoint = `5=${'ab'.repeat(32)}`;
  const later = open({ MINICHAIN_BLOCKCHAIN_DIFFICULTY: '7', MINICHAIN_BLOCKCHAIN_CHECKPOINTS: checkpoint });
  expect(later.read()).toEqual([{ ...later.first, name: 'minichain' }, made]);
  const configs = later.plan(made).map(({ config }) => config);
  expect(configs.map(({ node }) => node.dataDir)).toEqual(['node-1', 'node-2'].map((id) => join(made.directory!, id)));
  expect(configs[1]).toMatchObject({
    network: { name: made.name },
    blockchain: { ...RULES, maxBlockBytes: 50_000, checkpoints: new Map() },
  });
  expect(later.plan(later.first)[0]!.config.blockchain.checkpoints.size).toBe(1);
});

it('a sparse chain is sparse again after a restart, and other chains are not', () => {
  const [sparse, plain] = [open().create({ ...RULES, outbound: 1 }), open().create(RULES)];
  const later = open();
  expect(later.read().slice(1)).toEqual([sparse, plain]);
  const [sparseNodes, plainNodes] = later
    .read()
    .slice(1)
    .map((chain) => later.plan(chain));
  expect(sparseNodes!.map(({ config }) => config.network)).toMatchObject([
    { maxOutbound: 1, bootstrapNodes: expect.arrayContaining(['127.0.0.1:9092']) as unknown },
    { maxOutbound: 1, bootstrapNodes: expect.arrayContaining(['127.0.0.1:9091']) as unknown },
  ]);
  expect(plainNodes![0]!.config.network.maxOutbound).toBe(11);
});

it('a sparse chain is stored as 1.1.0 stored it, with sparse.toml beside chain.toml', () => {
  const [sparse, plain] = [open().create({ ...RULES, outbound: 1 }), open().create(RULES)].map((chain) =>
    readFileSync(join(chain.directory!, 'chain.toml'), 'utf8').replaceAll(chain.name, ''),
  );
  expect(sparse).toBe(plain);
});

it('two chains created in the same second get different names', () => {
  const chains = open();
  expect(chains.create(RULES).name).not.toBe(chains.create(RULES).name);
});

it('deletes only the earlier chains of the lesson, also after a restart', () => {
  const own = open().create(RULES);
  const earlier = open().create(RULES, {});
  const adopted = open().create(RULES, {});
  rmSync(join(adopted.directory!, 'lesson.txt'));
  const newest = open().create(RULES, { name: 'money' });
  open().removeEarlierLessons(newest);
  expect(open().read().slice(1)).toEqual([own, { ...adopted, lesson: undefined }, newest]);
  expect(existsSync(earlier.directory!)).toBe(false);
});

it('reports why a chain cannot be written, and skips a chain that cannot be read', () => {
  const place = join(directory.path, 'chains');
  writeFileSync(place, 'in the way');
  expect(() => open().create(RULES)).toThrow(/^cannot write .*: a part of its path is not a directory/);
  expect(readFileSync(place, 'utf8')).toBe('in the way');
  expect(open().read()).toHaveLength(1);
  expect(warnings.join()).toMatch(/cannot be read: ENOTDIR/);
  rmSync(place);
  mkdirSync(join(place, 'x'), { recursive: true });
  writeFileSync(join(place, 'x', 'chain.toml'), '[blockchain]\ndifficulty = 99\n');
  expect(open().read()).toHaveLength(1);
  expect(warnings.at(-1)).toMatch(
    /x\/chain\.toml: blockchain\.difficulty: must be a whole number from 0 to 16, got 99/,
  );
  expect(existsSync(join(place, 'x'))).toBe(true);
});
