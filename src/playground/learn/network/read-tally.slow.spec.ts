import '../../../common/english.js';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startRestApp } from '../../../../test/support/rest-app.js';
import { mineAt } from '../world.js';
import { readTally } from './read-tally.js';

it('counts the blocks of a long chain with one request', async () => {
  const app = await startRestApp();
  onTestFinished(() => app.close());
  const node = { nodeId: 'rest', url: `http://127.0.0.1:${app.port}` };
  expect(await readTally([node], 1)).toMatchObject({ found: 0, intervalMs: undefined });
  await mineAt(node, 33);
  using requests = vi.spyOn(globalThis, 'fetch');
  expect(await readTally([node], 1)).toMatchObject({ found: 33, stale: 0 });
  expect(requests).toHaveBeenCalledOnce();
  expect(await readTally([node], 2, 31)).toMatchObject({ found: 30, stale: 0 });
});
