import { expect, inject, it, onTestFinished } from 'vitest';
import { HardenedContainer, containerById, runToEnd } from '../support/docker-container.js';
import { outputOf } from '../support/docker-engine.js';
import { waitFor } from '../support/wait.js';
import { MANUAL_MINING, describeWithEngine, imageUnderTest, newCluster } from './cluster.js';

/** Creates a container that is expected to fail at startup. */
function badContainer(environment: Record<string, string>): HardenedContainer {
  const container = new HardenedContainer(imageUnderTest(), inject('run'), `${inject('run')}-bad`);
  return container.withEnvironment({ MINICHAIN_NODE_NODE_ID: 'node-1', ...environment });
}

/**
 * Expects the container to exit, be unhealthy, and print no stack trace. It must print one error line for each element
 * of `expectedLines`, and that line must contain all of the element's strings.
 */
async function expectRefusal(
  container: HardenedContainer,
  ...expectedLines: readonly (readonly string[])[]
): Promise<void> {
  const { exitCode, stdout, stderr, health } = await runToEnd(container);
  const lines = stderr.trim().split('\n');
  expect(lines, stdout).toHaveLength(expectedLines.length);
  for (const [index, line] of lines.entries()) {
    expect(line).toMatch(/^minichain: /);
    for (const part of expectedLines[index]!) expect(line).toContain(part);
  }
  expect(stdout + stderr).not.toMatch(/^\s+at /m);
  expect([1, 2]).toContain(exitCode);
  expect(health).toBe('unhealthy');
}

describeWithEngine('a misconfigured container exits with an error that says what to change', () => {
  it.each([
    ['an invalid value', { MINICHAIN_NODE_HTTP_PORT: 'http' }, ['MINICHAIN_NODE_HTTP_PORT', '0 to 65535', '"http"']],
    ['an unknown variable', { MINICHAIN_NODE_HTPP_PORT: '8091' }, ['MINICHAIN_NODE_HTPP_PORT', 'HTTP_PORT']],
    ['a difficulty out of range', { MINICHAIN_BLOCKCHAIN_DIFFICULTY: '99' }, ['MINICHAIN_BLOCKCHAIN_DIFFICULTY', '16']],
  ])('reports %s', async (_name, environment, expected) => {
    await expectRefusal(badContainer(environment), expected);
  });

  it('reports missing certificate files', async () => {
    const files = { CA: '/tls/ca.crt', CERT: '/tls/node.crt', KEY: '/tls/node.key' };
    const variables = Object.entries(files).map(([name, path]) => [`MINICHAIN_NETWORK_TLS_${name}`, path] as const);
    await expectRefusal(badContainer(Object.fromEntries(variables)), ...variables);
  });

  it('reports a volume that belongs to another user', async () => {
    const container = badContainer({}).withTmpFs({ '/data': 'rw,mode=0755,uid=0' });
    await expectRefusal(container, ['/data', 'MINICHAIN_NODE_DATA_DIR']);
  });

  it('reports a volume that is mounted read-only', async () => {
    const cluster = await newCluster();
    const source = await cluster.volume('read-only');
    const container = badContainer({}).withBindMounts([{ source, target: '/data', mode: 'ro' }]);
    await expectRefusal(container, ['/data', 'MINICHAIN_NODE_DATA_DIR']);
  });

  it('reports a port that another process in the same network namespace uses', async () => {
    const listen = "require('net').createServer().listen(8091, () => console.log('listening'))";
    const holder = new HardenedContainer(imageUnderTest(), inject('run'), `${inject('run')}-holder`);
    const started = await holder.withEntrypoint(['node', '-e', listen]).start();
    const container = await containerById(started.getId());
    onTestFinished(() => container.remove({ force: true, v: true }));
    await waitFor('the port is taken', async () => (await outputOf(container)).stdout.includes('listening'));
    const second = badContainer({}).withNetworkMode(`container:${container.id}`);
    await expectRefusal(second, ['8091 (REST of node-1)', 'MINICHAIN_NODE_HTTP_PORT']);
  });

  it('reports a data directory that a running node uses', async () => {
    const cluster = await newCluster({ settings: MANUAL_MINING });
    const node = await cluster.add('node-1');
    const second = badContainer({}).withBindMounts([{ source: node.volume, target: '/data' }]);
    await expectRefusal(second, ['/data']);
    expect((await node.status()).height).toBe(0);
  });
});
