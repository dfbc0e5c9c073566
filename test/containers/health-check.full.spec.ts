import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { getContainerRuntimeClient, type ExecResult } from 'testcontainers';
import { expect, inject, it, onTestFinished } from 'vitest';
import { TestAuthority } from '../support/certs.js';
import { HardenedContainer, containerById } from '../support/docker-container.js';
import type { Container } from '../support/docker-engine.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { waitFor } from '../support/wait.js';
import { describeWithEngine, imageUnderTest } from './cluster.js';

/** Starts a container of the image, which runs `script` in a shell. */
async function start(script: string, variables: Record<string, string> = {}): Promise<Container> {
  const started = await new HardenedContainer(imageUnderTest(), inject('run'), `${inject('run')}-${randomUUID()}`)
    .withEnvironment({ MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'false', ...variables })
    .withEntrypoint(['tini', '--', 'sh', '-ec'])
    .withCommand([script])
    .start();
  const container = await containerById(started.getId());
  onTestFinished(() => container.remove({ force: true, v: true }));
  return container;
}

async function exec(container: Container, command: string[]): Promise<ExecResult> {
  return (await getContainerRuntimeClient()).container.exec(container, command);
}

/** Runs the check without Docker's timeout. `MARK` tells its processes from those of Docker's own checks. */
async function check(container: Container): Promise<ExecResult> {
  const [, ...command] = (await container.inspect()).Config.Healthcheck?.Test ?? [];
  return exec(container, ['env', 'MARK=check', ...command]);
}

/** Waits until `docker inspect` shows this status, and a last check whose output contains `text`. */
function reported(container: Container, status: string, text = ''): Promise<unknown> {
  const isReported = async (): Promise<boolean> => {
    const { Health } = (await container.inspect()).State;
    return Health?.Status === status && Health.Log.at(-1)?.Output.includes(text) === true;
  };
  return waitFor(`the container is ${status} and its check prints "${text}"`, isReported, 90_000);
}

describeWithEngine("the image's health check", () => {
  it('shows the response, on any port and despite proxy settings', async () => {
    const proxy = 'http://127.0.0.1:1';
    // `fetch` would refuse this port.
    const node = await start('exec minichain start', { MINICHAIN_NODE_HTTP_PORT: '10080', http_proxy: proxy });
    await reported(node, 'healthy', '"status"');
  });

  it('fails on a 503, and shows the reasons', async () => {
    const node = await start('MINICHAIN_NODE_DATA_DIR=/data/node exec minichain start');
    await reported(node, 'healthy');
    await exec(node, ['mv', '/data/node', '/data/moved']);
    await reported(node, 'unhealthy', 'data_dir');
    expect(await check(node)).toMatchObject({ exitCode: 1, output: expect.stringContaining('503') });
  });

  it('shows the error if nothing is listening', async () => {
    const empty = await start('exec sleep infinity');
    expect(await check(empty)).toMatchObject({ exitCode: 1, output: expect.stringContaining('Connection refused') });
  });

  it('ends by itself while the node is paused, and leaves no process', async () => {
    const node = await start('echo $$ > /tmp/pid; exec minichain start');
    await reported(node, 'healthy');
    await exec(node, ['sh', '-c', 'kill -STOP $(cat /tmp/pid)']);
    await reported(node, 'unhealthy');
    expect(await check(node)).toMatchObject({ exitCode: 124 });
    const left = (): Promise<ExecResult> => exec(node, ['sh', '-c', 'grep -ls MARK=check /proc/[0-9]*/environ']);
    await waitFor('the processes of the check have ended', async () => (await left()).stdout === '');

    await exec(node, ['sh', '-c', 'kill -CONT $(cat /tmp/pid)']);
    await reported(node, 'healthy');
  });

  it.each([
    ['variables', { MINICHAIN_HTTP_TLS_CERT: '/tmp/cert', MINICHAIN_HTTP_TLS_KEY: '/tmp/key' }, ''],
    ['a configuration file', {}, '[http.tls]\ncert = "/tmp/cert"\nkey = "/tmp/key"'],
  ])('works with read tokens, and HTTPS turned on by %s', async (_, variables, settings) => {
    const files = await (await TestAuthority.create()).hostFiles(temporaryDirectory());
    const script = `umask 077; echo "$CERT" > /tmp/cert; echo "$KEY" > /tmp/key; echo "$CONFIG" > /tmp/node.toml
      exec minichain start --config /tmp/node.toml`;
    const node = await start(script, {
      ...variables,
      CERT: readFileSync(files.cert, 'utf8'),
      KEY: readFileSync(files.key, 'utf8'),
      CONFIG: `[http]\nrequire_read_token = true\n${settings}`,
      MINICHAIN_HTTP_WRITE_TOKEN: 'the-token-for-administrators',
      MINICHAIN_NODE_P2P_HOST: '127.0.0.1',
      https_proxy: 'http://127.0.0.1:1',
    });
    await reported(node, 'healthy', 'https://');
  });
});
