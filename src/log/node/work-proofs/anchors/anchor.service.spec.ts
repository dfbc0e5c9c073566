import { expect, it } from 'vitest';
import { openChain, silentLog } from '../../../../../test/support/chain-builders.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import type { KnownPath } from '../../../../consensus/proofs/bitcoin/ots-file.js';
import { Turns } from '../../../../node/base/common/time/turns.js';
import { AnchorService } from './anchor.service.js';
import { AnchorStore } from './anchors.store.js';
import type { BlockHashTree } from './block-hash-tree.js';
import type { Calendar } from './calendar.js';

const HOUR_MS = 3_600_000;
const IN_BITCOIN = { kind: 'bitcoin', height: 900_000 } as const;

it('completes old anchors even while another calendar never completes any', async () => {
  const clock = new VirtualClock();
  const node = openChain({ clock });
  const { chain, database, faults } = node;
  let isBack = false;
  const calendar = (origin: string, isAlive: () => boolean): Calendar =>
    ({
      origin,
      isAt: (uri: string) => uri === origin,
      complete: async (_root: Buffer, { steps }: KnownPath) =>
        isAlive() ? [{ steps, attestation: IN_BITCOIN }] : undefined,
    }) as Partial<Calendar> as Calendar;
  const calendars = [calendar('https://slow.test', () => isBack), calendar('https://dead.test', () => false)];
  const store = new AnchorStore(database);
  const turns = new Turns((task) => void clock.after(0, task));
  const tree = {} as BlockHashTree;
  const service = new AnchorService({ chain, store, tree, calendars, clock, turns, log: silentLog, faults });
  const hours = async (first: number, count: number): Promise<void> => {
    for (let n = first; n < first + count; n++) {
      const hash = n.toString(16).padStart(64, '0');
      const paths = calendars.map(({ origin }): KnownPath => {
        return { steps: [{ op: 'sha256' }], attestation: { kind: 'pending', uri: origin } };
      });
      store.save({ height: n, hash, submittedMs: clock.nowMs(), root: Buffer.alloc(32, 1), paths });
      await clock.advance(HOUR_MS);
      await service.followUp();
    }
  };
  await hours(1, 100);
  isBack = true;
  await hours(101, 20);
  const waiting = store
    .newest(200)
    .filter(({ paths }) => !paths.some(({ attestation }) => attestation.kind === 'bitcoin'));
  expect(waiting.map(({ height }) => height)).toEqual([]);
  node.close();
});
