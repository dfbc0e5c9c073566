import { join } from 'node:path';
import Sqlite from 'better-sqlite3';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { openChain } from '../../../../../test/support/chain-builders.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { DatabaseBusyError } from '../../../base/storage/storage-errors.js';

function submitWhileLocked() {
  const clock = new VirtualClock();
  const dataDir = temporaryDirectory();
  const node = openChain({ clock, dataDir });
  const other = new Sqlite(join(dataDir, 'node.db'));
  onTestFinished(() => {
    other.close();
    node.close();
  });
  other.exec('BEGIN IMMEDIATE');
  const settled = vi.fn<(outcome: unknown) => void>();
  node.mempool.submit('a').then(settled, settled);
  return { clock, mempool: node.mempool, other, settled };
}

describe('a submission while another program locks the database', () => {
  it('waits, and is stored once the lock is released', async () => {
    const { clock, mempool, other, settled } = submitWhileLocked();
    await clock.advance(500);
    expect(settled).not.toHaveBeenCalled();
    other.exec('ROLLBACK');
    await clock.advance(100);
    expect(settled).toHaveBeenCalledWith(expect.objectContaining({ data: 'a' }));
    expect(mempool.size).toBe(1);
  });

  it('is rejected after a second, and is not stored later', async () => {
    const { clock, mempool, other, settled } = submitWhileLocked();
    await clock.advance(999);
    expect(settled).not.toHaveBeenCalled();
    await clock.advance(1);
    expect(settled).toHaveBeenCalledWith(expect.any(DatabaseBusyError));
    other.exec('ROLLBACK');
    await clock.advance(1_000);
    expect(mempool.size).toBe(0);
  });

  it('also waits if an earlier lock has caused a rejection', async () => {
    const { clock, mempool, other, settled } = submitWhileLocked();
    await clock.advance(1_000);
    expect(settled).toHaveBeenCalledWith(expect.any(DatabaseBusyError));
    other.exec('ROLLBACK');
    await clock.advance(60_000);
    other.exec('BEGIN IMMEDIATE');
    mempool.submit('b').then(settled, settled);
    await clock.advance(500);
    other.exec('ROLLBACK');
    await clock.advance(100);
    expect(settled).toHaveBeenLastCalledWith(expect.objectContaining({ data: 'b' }));
  });
});
