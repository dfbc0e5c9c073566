// The payments that nodes have dropped lately. Events name only ids, and a drop can be undone, so the nodes are asked.
import { effect, signal, untracked, type ReadonlySignal } from '@preact/signals';
import type { TransactionStatus } from '../../client/answers.js';
import { reportedDrops } from '../model/follow.js';
import { snapshots } from '../model/changes.js';
import { reorgs } from '../model/reorgs.js';
import { rereader } from '../model/rereader.js';
import { request } from '../model/rest.js';
import { statusOnEachNode } from '../model/transaction-lookup.js';

const PAUSE_MS = 500;
const RETRY_MS = 5_000;

export interface Drop {
  readonly payment: TransactionStatus;
  /** The payment that spends the same output. Undefined if there is none, as when the payment's parent was dropped. */
  readonly rival: TransactionStatus | undefined;
  /** The nodes that call the payment dropped now. */
  readonly nodeIds: readonly string[];
}

const ownDrops = signal<readonly Drop[]>([]);
/** Newest first, and bounded by `reportedDrops`. A payment leaves when its branch wins again, or with its chain. */
export const drops: ReadonlySignal<readonly Drop[]> = ownDrops;

const reread = rereader(async () => {
  const read = await Promise.all([...reportedDrops.peek()].toReversed().map(readDrop));
  const found = read.flatMap(({ drop }) => drop ?? []);
  return {
    show: () => (ownDrops.value = found.filter(({ payment }) => reportedDrops.peek().has(payment.id))),
    pauseMs: PAUSE_MS,
    againMs: read.every(({ isCertain }) => isCertain) ? undefined : RETRY_MS,
  };
});

effect(() => {
  // A node forgets its drops when it restarts.
  void [reportedDrops.value, reorgs.value, snapshots.value];
  untracked(() => void reread());
});

async function readDrop(id: string): Promise<{ drop: Drop | undefined; isCertain: boolean }> {
  const answers = await statusOnEachNode(id);
  const isCertain = !answers.some(({ isSilent }) => isSilent);
  const droppers = answers.filter(({ status }) => status?.status === 'dropped');
  const witness = droppers.find(({ status }) => status?.conflictsWith) ?? droppers[0];
  if (witness?.status === undefined) {
    // The silence of the only node that knew the payment does not undo the drop.
    const isUnrefuted = !isCertain && !answers.some(({ status }) => status);
    return { drop: isUnrefuted ? ownDrops.peek().find(({ payment }) => payment.id === id) : undefined, isCertain };
  }
  const { url, status: payment } = witness;
  const rival = payment.conflictsWith
    ? await request(url, 'GET /transactions/:id', { params: { id: payment.conflictsWith } }).catch(() => undefined)
    : undefined;
  return {
    drop: { payment, rival, nodeIds: droppers.map(({ nodeId }) => nodeId) },
    isCertain: isCertain && rival?.id === (payment.conflictsWith ?? undefined),
  };
}
