import { afterAll, expect, it, vi } from 'vitest';
import { noteChange } from '../model/changes.js';
import { reportDrop } from '../model/follow.js';
import { change, setServingUrl } from '../model/node-states.js';
import { drops } from './drops.js';

// There is no tab that could be hidden, and a pause would only delay the test.
vi.mock('../streams/batches.js', () => ({
  whenVisible: (run: () => void) => run(),
  whenVisibleAfter: (_ms: number, run: () => void) => run(),
}));
afterAll(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const [ONE, TWO] = ['http://127.0.0.1:1', 'http://127.0.0.1:2'];
const ID = 'ab'.repeat(32);

it('asks about a dropped payment again when a node may have restarted, but not when the lab changes', async () => {
  vi.useFakeTimers();
  let isRemembered = true;
  const fetch = vi.fn<(url: string) => Promise<Response>>(async (url) =>
    isRemembered && url.startsWith(`${ONE}/`)
      ? Response.json({ id: ID, status: 'dropped', conflictsWith: null })
      : Response.json({ code: 'not-found' }, { status: 404 }),
  );
  vi.stubGlobal('fetch', fetch);
  setServingUrl(ONE);
  change(ONE, { nodeId: 'node-1', link: 'live' });
  change(TWO, { nodeId: 'node-2', link: 'live' });

  reportDrop(ID);
  await vi.waitFor(() => expect(drops.value).toMatchObject([{ nodeIds: ['node-1'] }]));
  fetch.mockClear();
  noteChange('lab');
  await vi.advanceTimersByTimeAsync(60_000);
  expect(fetch).not.toHaveBeenCalled();

  isRemembered = false;
  noteChange('snapshots');
  await vi.waitFor(() => expect(drops.value).toEqual([]));
});
