import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isForeignHost } from '../../src/node/api/http/guards.js';
import type { NodeConfig } from '../../src/node/base/config/node-config.js';
import { planCluster, withLab } from '../../src/playground/cluster/plan/plan-cluster.js';
import { temporaryDirectory } from '../support/temp-dir.js';

const container = JSON.parse(readFileSync('.devcontainer/devcontainer.json', 'utf8')) as {
  readonly initializeCommand: string;
  readonly postAttachCommand: string;
};
const CODESPACE = { CODESPACE_NAME: 'octocat-parakeet', GITHUB_CODESPACES_PORT_FORWARDING_DOMAIN: 'ports.example.dev' };
const CURL_EXIT = { answered: 0, refused: 7 };

/** Runs the attach command. `npm` prints its arguments and settings instead of starting nodes on the fixed ports. */
function attach(variables: Record<string, string>, curlExit: number): string[] {
  const bin = temporaryDirectory();
  writeFileSync(join(bin, 'npm'), '#!/bin/sh\necho "npm $*"\nenv | grep ^MINICHAIN_\nexit 0\n', { mode: 0o755 });
  writeFileSync(join(bin, 'curl'), `#!/bin/sh\nexit ${curlExit}\n`, { mode: 0o755 });
  const env = { ...variables, PATH: `${bin}:${process.env['PATH']}` };
  return execFileSync('sh', ['-c', container.postAttachCommand], { env, encoding: 'utf8' }).trim().split('\n');
}

/** Returns the configuration that `npm start` gives the node that serves the page. */
function firstNodeOf(settings: readonly string[]): NodeConfig {
  const env = Object.fromEntries(settings.map((line) => line.split('=') as [string, string]));
  return withLab(planCluster({ nodes: 3, configDir: undefined, dataDir: undefined, env }))[0]!.config;
}

it('the dev container uses the Node.js image of the Dockerfile', () => {
  const image = /^ARG NODE_IMAGE=(.+)$/m.exec(readFileSync('Dockerfile', 'utf8'))![1];
  expect(readFileSync('.devcontainer/Dockerfile', 'utf8').match(/^FROM .+$/gm)).toEqual([`FROM ${image}`]);
});

it("the dev container forwards and opens the first node's port, and no other", () => {
  const { httpPort } = firstNodeOf([]).node;
  expect(container).toMatchObject({
    forwardPorts: [httpPort],
    portsAttributes: { [httpPort]: { onAutoForward: 'openBrowser' } },
    otherPortsAttributes: { onAutoForward: 'ignore' },
  });
});

it("the dev container installs its packages into a volume, and not into the host's clone", () => {
  expect(container).toMatchObject({
    mounts: [expect.stringContaining('target=${containerWorkspaceFolder}/node_modules,type=volume')],
  });
});

it("the host's user creates the mount point, and packages that are already there stay", () => {
  const cwd = temporaryDirectory();
  const initialize = (): unknown => execFileSync('sh', ['-c', container.initializeCommand], { cwd, stdio: 'ignore' });
  initialize();
  writeFileSync(join(cwd, 'node_modules/own'), '');
  initialize();
  expect(readdirSync(join(cwd, 'node_modules'))).toEqual(['own']);
});

it('outside Codespaces, attaching starts the cluster with its default settings', () => {
  expect(attach({}, CURL_EXIT.refused)).toEqual(['npm start']);
});

it("in Codespaces, the cluster has the lab, and accepts this codespace's host name only", () => {
  const [command, ...settings] = attach(CODESPACE, CURL_EXIT.refused);
  const { lab, http, node } = firstNodeOf(settings);
  expect([command, lab.enabled]).toEqual(['npm start', true]);
  const isAllowed = (codespace: string): boolean =>
    !isForeignHost(`${codespace}-${node.httpPort}.ports.example.dev`, new Set(http.allowedHosts));
  expect(['octocat-parakeet', 'another-codespace'].filter(isAllowed)).toEqual(['octocat-parakeet']);
});

it('attaching again leaves a running cluster alone', () => {
  expect(attach(CODESPACE, CURL_EXIT.answered)).toEqual([expect.stringContaining('already running')]);
});
