import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  accept,
  acceptBatch,
  entry,
  mineChain,
  mineOn,
  openChain,
} from '../../../../../test/support/chain-builders.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { decodeTransaction, type Entry } from '../../../../consensus/transaction.js';
import { SAVE_AFTER_MS } from './commit-queue.js';
import { MempoolStore } from './mempool.store.js';

/** Opens a mempool that defers the entries of peers, as in a network with members. */
function open() {
  const clock = new VirtualClock();
  const limits = { maxTransactions: 100_000, maxBytes: 100_000_000 };
  const node = openChain({ clock, dataDir: temporaryDirectory(), limits });
  const { database, mempool, storage } = node;
  storage.mayDeferPeerEntries = true;
  const transact = vi.spyOn(MempoolStore.prototype, 'transact');
  onTestFinished(() => {
    transact.mockRestore();
    node.close();
  });
  const select = database.prepare<[], { bytes: Buffer; acknowledged: number }>(
    'SELECT bytes, acknowledged FROM mempool ORDER BY sequence',
  );
  const run = <T>(work: Promise<T>): Promise<T> => clock.during('the mempool responds', work);
  return {
    ...node,
    clock,
    post: (...entries: Entry[]) => run(mempool.post(entries)),
    receive: (...entries: Entry[]) => run(mempool.acceptFromPeer(entries, 'peer')),
    /** The durability of each commit of the mempool. */
    commits: () => transact.mock.calls.map(([, durability]) => durability),
    rows: () =>
      select
        .all()
        .map(({ bytes, acknowledged }) => (decodeTransaction(bytes) as Entry).data + (acknowledged ? '' : ' (peer)')),
    limitPages: (more: number) =>
      database.pragma(`max_page_count = ${(database.pragma('page_count', { simple: true }) as number) + more}`),
  };
}

const big = (count: number): Entry[] => Array.from({ length: count }, () => entry('x'.repeat(16_000)));

it('a posted entry is on disk before it is queued for peers and blocks', async () => {
  const { commits, mempool, post, rows } = open();
  const seen: unknown[] = [];
  mempool.events.on('queued', () => seen.push([rows(), commits()]));
  await post(entry('one'), entry('two'));
  expect(seen).toEqual([[['one', 'two'], ['now']]]);
});

describe("peers' entries", () => {
  it('need no commit if they are mined in time', async () => {
    const { chain, clock, commits, mempool, receive } = open();
    const theirs = entry('theirs');
    await receive(theirs);
    expect(mempool.ids()).toEqual([theirs.id]);
    accept(chain, mineOn(chain.tip, [theirs]));
    await clock.advance(3 * SAVE_AFTER_MS);
    expect([mempool.size, commits()]).toEqual([0, []]);
  });

  it('are written in order, in the synced commit of the next post, and only once', async () => {
    const { chain, commits, post, receive, rows } = open();
    const first = entry('first');
    await receive(first, entry('second'));
    await post(entry('third'));
    await receive(entry('fourth'));
    expect([rows(), commits()]).toEqual([['first (peer)', 'second (peer)', 'third'], ['now']]);
    accept(chain, mineOn(chain.tip, [first]));
    await post(entry('fifth'));
    expect(rows()).toEqual(['second (peer)', 'third', 'fourth (peer)', 'fifth']);
  });

  it('are written when one of them is also posted', async () => {
    const { commits, post, receive, rows } = open();
    const repeated = entry('repeated');
    await receive(entry('first'), repeated);
    await post(repeated);
    expect([rows(), commits()]).toEqual([['first (peer)', 'repeated'], ['now']]);
  });

  it('are written if they stay pending', async () => {
    const { chain, clock, receive, rows } = open();
    const mined = entry('mined');
    await receive(mined);
    accept(chain, mineOn(chain.tip, [mined]));
    await clock.advance(SAVE_AFTER_MS / 2);
    await receive(entry('slow'));
    await clock.advance(SAVE_AFTER_MS / 2);
    expect(rows()).toEqual([]);
    await clock.advance(SAVE_AFTER_MS);
    expect(rows()).toEqual(['slow (peer)']);
  });

  it('are written at shutdown', async () => {
    const { mempool, receive, rows } = open();
    await receive(entry('theirs'));
    mempool.stop();
    expect(rows()).toEqual(['theirs (peer)']);
  });

  it.each([
    ['bytes', () => big(300)],
    ['entries', () => Array.from({ length: 10_000 }, (_, index) => entry(`entry ${index}`))],
  ])('are written at once if the mempool has many %s', async (_unit, many) => {
    const { mempool, receive, rows } = open();
    await receive(...many());
    await receive(entry('last'));
    expect(rows()).toHaveLength(mempool.size);
  });

  it('return from a disconnected block to the front, on disk', async () => {
    const { chain, post, receive, rows } = open();
    const mined = entry('mined');
    await receive(mined, entry('pending'));
    accept(chain, mineOn(chain.genesis, [mined]));
    acceptBatch(chain, mineChain(chain.genesis, 2, () => []).blocks);
    expect(rows()).toEqual(['mined']);
    await post();
    expect(rows()).toEqual(['mined', 'pending (peer)']);
  });

  it('stay pending on a full disk, and no later post is stored before them', async () => {
    const { limitPages, mempool, post, receive, rows } = open();
    await receive(...big(10));
    limitPages(2);
    await expect(post(entry('refused'))).rejects.toMatchObject({ code: 'SQLITE_FULL' });
    expect([mempool.size, rows()]).toEqual([10, []]);
    limitPages(10_000);
    await post(entry('last'));
    expect(rows().indexOf('last')).toBe(10);
  });
});
