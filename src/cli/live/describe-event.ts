import type { FeedEvent } from '../../client/answers.js';
import { describeContents, splitTotal, totalOf } from '../../common/chain-words/contents.js';
import '../../common/english.js';
import { describeState } from '../../common/chain-words/payment-state.js';
import { describeSyncState } from '../kit/output/describe-sync.js';
import { count, nodeName, plural, printable } from '../kit/output/format.js';

const MAX_TEXT = 200;

type EventOf<T extends FeedEvent['type']> = Extract<FeedEvent, { type: T }>;

/** Why a search for a nonce ended without a block. */
const ENDS: Readonly<Record<string, string>> = {
  stale: 'the tip changed',
  refreshed: 'restarting with new entries',
};

/**
 * Describes a node's event in text that is safe to print. The text does not include the node's name.
 * @param hashText formats hashes and ids.
 */
export function describeEvent(event: FeedEvent, hashText: (hash: string) => string = printable): string {
  switch (event.type) {
    case 'block':
      return describeBlock(event, hashText);
    case 'tip':
      return describeTip(event, hashText);
    case 'entry':
      return describeEntries(event, hashText);
    case 'peer':
      return describePeer(event);
    case 'mining':
      return describeMining(event, hashText);
    case 'sync':
      if (event.state !== 'idle') return `sync: ${describeSyncState(event)}`;
      return event.isBehind ? 'sync interrupted: the node is behind' : 'sync ended';
    case 'lab':
      return printable(event.text, MAX_TEXT);
    case 'messages':
      return 'lab: new messages were recorded';
    case 'class':
      return `class: ${event.change}`;
    case 'witness':
      return event.state === 'signed'
        ? `signed block ${count(event.block.height)} as a witness`
        : `ALARM: the chain lost block ${count(event.block.height)}, which this node had signed`;
    case 'final':
      return `block ${count(event.block.height)} is final`;
    case 'alarm':
      return `ALARM: ${printable(event.text, MAX_TEXT)}`;
    case 'reset':
      return 'events were missed';
    default:
      // An event type from a newer node (see docs/events.md).
      return nodeName((event as { type: string }).type);
  }
}

/** Reports whether an event is worth keeping on screen, as opposed to routine. */
export function isNotable(event: FeedEvent): boolean {
  if (event.type === 'tip') return event.reorg !== null || event.afterSync;
  if (event.type === 'entry') return event.state === 'returned' || event.state === 'dropped';
  if (event.type === 'witness') return event.state === 'alarm';
  return event.type === 'lab' || event.type === 'alarm' || (event.type === 'peer' && event.state !== 'tip');
}

function describeBlock({ block }: EventOf<'block'>, hashText: (hash: string) => string): string {
  const { height, hash, miner, entries, payments, status } = block;
  const by = miner === null ? '' : ` by ${nodeName(miner)}`;
  const contents = entries === null ? '' : `, ${describeContents({ entries, payments })}`;
  const statusText = { active: '', side: ', a side block', orphan: ', an orphan' }[status] ?? '';
  return `block ${count(height)} ${hashText(hash)}${by}${contents}${statusText}`;
}

function describeTip({ tip, reorg, connected, afterSync }: EventOf<'tip'>, hashText: (hash: string) => string): string {
  const { height, hash } = tip;
  if (reorg !== null) {
    const moved = `${plural(reorg.depth, 'block')} disconnected, ${count(connected)} connected`;
    const returned = { entries: reorg.returned ?? 0, payments: reorg.returnedPayments };
    const back = totalOf(returned) === 0 ? '' : `; ${describeContents(returned)} back in the mempool`;
    return `reorganisation after block ${count(reorg.fork.height)}: ${moved}; new tip ${count(height)}${back}`;
  }
  if (afterSync) return `synced ${plural(connected, 'block')}; new tip ${count(height)}`;
  return `new tip ${count(height)} ${hashText(hash)}`;
}

function describeEntries(
  { kind, state, count: number, ids, block, from }: EventOf<'entry'>,
  hashText: (hash: string) => string,
): string {
  const [id] = ids;
  const contents = kind === 'payment' ? { entries: 0, payments: number } : { entries: number };
  const what = number === 1 && id !== undefined ? `${kind ?? 'entry'} ${hashText(id)}` : describeContents(contents);
  if (state === 'dropped') return `${what} ${describeState({ status: state }).brief}`;
  if (state === 'confirmed') return `${what} confirmed in block ${block === null ? '?' : count(block.height)}`;
  // The loser of a double spend is reported as returned too, just before it is dropped.
  if (state === 'returned' && kind === 'payment') return `${what} undone by a reorganisation`;
  if (state === 'returned') return `${what} back in the mempool after a reorganisation`;
  return `${what} pending, ${from === null ? 'posted here' : `from ${nodeName(from)}`}`;
}

function describePeer({ state, id, tip, direction, address, reason }: EventOf<'peer'>): string {
  const name = nodeName(id);
  if (state === 'tip') return tip === null ? `${name} shows no tip` : `${name} is on block ${count(tip.height)}`;
  const about = [direction, address && nodeName(address)].filter(Boolean).join(', ');
  if (state === 'connected') return `connected to ${name}${about === '' ? '' : ` (${about})`}`;
  return `disconnected from ${name}${reason === null ? '' : `: ${printable(reason, MAX_TEXT)}`}`;
}

function describeMining(
  { state, parent, entries, payments, block, end }: EventOf<'mining'>,
  hashText: (hash: string) => string,
): string {
  const height = count(parent.height + 1);
  if (state === 'started') return `searching for block ${height}, ${describeContents(splitTotal(entries, payments))}`;
  if (state === 'found') return `found block ${height}${block === null ? '' : ` ${hashText(block.hash)}`}`;
  return `search for block ${height} ended${end === null ? '' : `: ${ENDS[end] ?? nodeName(end)}`}`;
}
