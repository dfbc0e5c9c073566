import { expect, it, onTestFinished, vi } from 'vitest';
import { run, serve } from '../../../../test/support/cli-rig.js';
import { MinichainClient } from '../../../client/minichain-client.js';

it.each([
  ['history k --prove proof.zip', 'GET /members'],
  ['submit x --wait --key id_ed25519', 'GET /network'],
  ['submit x --wait --signature x.sig', 'GET /network'],
  ['submit x --wait final', 'GET /status'],
])('--timeout limits the first request of %s', async (command, route) => {
  const ask = vi.spyOn(MinichainClient.prototype, 'ask').mockRejectedValue(new Error('stop here'));
  onTestFinished(() => ask.mockRestore());
  await run([...command.split(' '), '--timeout', '1', '--url', await serve({})]).catch(() => undefined);
  expect(ask.mock.calls).toEqual([[route, {}, { timeoutMs: 2_000 }]]);
});
