import { expect, it, onTestFinished, vi } from 'vitest';
import { serve } from '../../../test/support/cli-rig.js';
import { freePort } from '../../../test/support/free-port.js';
import { loadConfig } from '../../node/base/config/load-config.js';
import { commandBeside } from './start-beside.js';

const NETWORK = {
  network: 'running',
  difficulty: 2,
  retargetInterval: 0,
  targetSpacingSeconds: 10,
  maxBlockBytes: 1_000_000,
};

/** The running node holds the REST port, and has a peer at the default port for peers. */
async function commandFor(join: string, variables: Record<string, string> = {}): Promise<string | undefined> {
  const url = await serve({
    'GET /network': () => ({ body: NETWORK }),
    'GET /peers': () => ({ body: { peers: [{ address: '127.0.0.1:9091' }] } }),
  });
  const env = {
    MINICHAIN_NODE_NODE_ID: 'n1',
    MINICHAIN_NODE_HTTP_PORT: new URL(url).port,
    MINICHAIN_NODE_P2P_PORT: String(await freePort()),
    ...variables,
  };
  return commandBeside(loadConfig({ env, flags: { join } }), { join }, env);
}

it.each(['127.0.0.1:9091', '127.0.0.1', 'http://127.0.0.1:9091/'])(
  "adds the running network's rules to %s",
  async (join) => {
    expect(await commandFor(join)).toContain(' minichain start --join 127.0.0.1:9091/running/difficulty-2/');
  },
);

it('keeps the rules that variables gave for a node on another machine', async () => {
  const command = await commandFor('192.0.2.1:9091', {
    MINICHAIN_NETWORK_NAME: 'ours',
    MINICHAIN_COINS_ENABLED: 'true',
  });
  expect(command).toMatch(/ --join 192\.0\.2\.1:9091\/ours\/.*coins-true\//);
});

it('adds a form for PowerShell if the path of the program needs quotes', async () => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  onTestFinished(() => platform.mockRestore());
  expect(await commandFor('127.0.0.1:9091')).toMatch(/^cmd \/c "set [^"]+&& minichain start [^"]+"$/);
  const name = vi.spyOn(await import('../kit/npm-parent.js'), 'commandName').mockReturnValue('node "C:\\A B\\m.mjs"');
  onTestFinished(() => name.mockRestore());
  expect(await commandFor('127.0.0.1:9091')).toMatch(/^cmd (\/c ".+")\nIn PowerShell:\n {2}cmd --% \1$/);
});
