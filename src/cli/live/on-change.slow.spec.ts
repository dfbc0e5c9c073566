import { expect, it } from 'vitest';
import { changedHeader } from '../../../test/support/damage.js';
import { startRestApp } from '../../../test/support/rest-app.js';
import { DATABASE } from '../../node/base/common/injection-keys.js';
import type { Database } from '../../node/base/storage/database.js';
import { NodeClient } from '../kit/ask/node-client.js';
import { onChange } from './on-change.js';

it('reports a corrupt block once while it waits for the repair', async () => {
  const rest = await startRestApp();
  await rest.post('/mine', { blocks: 3 });
  rest.node.app.get<Database>(DATABASE).exec(changedHeader('height = 2'));
  const client = new NodeClient(`http://127.0.0.1:${rest.port}`);
  const stopped = new AbortController();
  const lines: unknown[] = [];
  let attempts = 0;
  await onChange({
    client,
    terminal: { stderr: { write: (line) => lines.push(line) } },
    signal: stopped.signal,
    isRelevant: () => true,
    refresh: async () => {
      if (++attempts > 2) stopped.abort();
      else await client.ask('GET /chain', { query: {} });
    },
    pauseMs: 0,
  });
  await rest.close();
  expect(lines).toEqual([expect.stringMatching(/block 2 is corrupt .*; still waiting\n$/)]);
});
