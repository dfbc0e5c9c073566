import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { serve } from '../../../../test/support/cli-rig.js';
import { freePort } from '../../../../test/support/free-port.js';
import type { CliError } from '../exit.js';
import type { Terminal } from '../output/terminal.js';
import { NodeClient } from './node-client.js';
import { namingSurvivors } from './survivors.js';

const output = { write: () => true };
const terminal: Terminal = {
  env: { MINICHAIN_TOKEN: 'secret' },
  stdin: Readable.from([]),
  stdout: output,
  stderr: output,
};

/** Fails at a dead address, beside a server whose GET /lab responds with the result of `labOf`. */
async function failBeside(
  labOf: (dead: string, own: string) => unknown,
  { isUsualAddress = true, scheme = 'http' } = {},
) {
  const dead = `http://127.0.0.1:${await freePort()}`;
  const tokens: unknown[] = [];
  const own: string = await serve({
    'GET /lab': (_, { headers }) => {
      tokens.push(headers.authorization);
      return { body: labOf(dead, own) };
    },
  });
  const url = dead.replace('http', scheme);
  const plain = await new NodeClient(url).ask('GET /status', {}).catch((error: unknown) => error);
  const urls = isUsualAddress ? [dead, own] : [own];
  const error = (await namingSurvivors(plain, { url }, terminal, urls)) as CliError;
  return { error, isUnchanged: error === plain, tokens };
}

const sameLab = (dead: string, own: string): unknown => ({ nodeId: 'node-2', nodes: [dead, own], cluster: null });

it('names a running node instead of advising a new network, and sends it no token', async () => {
  const { error, tokens } = await failBeside(sameLab);
  expect(error.message).toMatch(/check --url\nnode-2 is running\. Reach it with `--node node-2`, and without --url\.$/);
  expect([error.exitCode, tokens]).toEqual([3, [undefined]]);
});

it('names all running nodes of a cluster, and no others', async () => {
  const { error } = await failBeside((dead, own) => {
    const nodes = ['ended', 'running', 'paused', 'running'].map((state, i) => ({
      nodeId: `node-${i + 1}`,
      url: i === 0 ? dead : own,
      state,
    }));
    return { nodeId: 'node-2', nodes: [dead, own], cluster: { nodes } };
  });
  expect(error.message).toContain('\nnode-2 and node-4 are running.');
});

it('does not search beside an address that the user has chosen freely', async () => {
  expect(await failBeside(sameLab, { isUsualAddress: false })).toMatchObject({ isUnchanged: true, tokens: [] });
});

it('does not search if the address has the wrong scheme', async () => {
  expect(await failBeside(sameLab, { scheme: 'https' })).toMatchObject({ isUnchanged: true, tokens: [] });
});

it('names a node in a container, whose lab lists other addresses', async () => {
  const nodes = ['http://node1:8091', 'http://node2:8091'];
  const { error } = await failBeside(() => ({ nodeId: 'node-2', nodes, cluster: null }));
  expect(error.message).toContain('\nnode-2 is running.');
});

it.each<[string, (dead: string, own: string) => unknown]>([
  ['a node of another lab', (_, own) => ({ nodeId: 'node-2', nodes: [own], cluster: null })],
  ['a node whose lab lists no nodes', () => ({ nodeId: 'node-2', nodes: [], cluster: null })],
  ['another program', () => ({ hello: 'world' })],
  ['a lab with malformed fields', () => ({ nodeId: 'node-2', nodes: [7], cluster: { nodes: 'none' } })],
  ['a name with control characters', (dead, own) => ({ nodeId: '\u001b[2J', nodes: [dead, own], cluster: null })],
])('keeps the error beside %s', async (_, labOf) => {
  expect((await failBeside(labOf)).isUnchanged).toBe(true);
});
