import type { Clock, Timer } from '../../../node/base/common/time/clock.js';
import { guestNumber } from '../../../common/chain-words/guest-label.js';
import { encodeHeader } from '../../../consensus/header.js';
import type { WorkDesk } from './desk/work-desk.js';
import { targetBytes, type Work } from './desk/work.js';
import type { BlockBoard, BoardBlock } from './block-board.js';
import type { Guest, Guests } from './guests.js';

/** Minimum interval between `room` events. */
const ROOM_EVENT_MS = 1_000;

interface RoomNotifierDeps {
  readonly guests: Guests;
  readonly board: BlockBoard;
  readonly desk: WorkDesk;
  readonly clock: Clock;
  /** Called after a `room` event has been sent to all guests. */
  readonly onRoomSent: () => void;
}

/** Sends events to the phones, in the format that their page expects. */
export class RoomNotifier {
  #next: Timer | undefined;

  constructor(private readonly deps: RoomNotifierDeps) {}

  greet(guest: Guest): void {
    this.you(guest);
    guest.stream?.send('room', this.#room());
    this.work(guest);
  }

  you({ stream, name, state, blocks, shares }: Guest): void {
    stream?.send('you', { name, state, mode: this.deps.desk.mode, blocks, shares });
  }

  /**
   * Sends the phone a header whose Merkle root already covers the guest's own coinbase, so that the phone only has to
   * vary the nonce.
   */
  work({ miner, stream }: Guest, work: Work | undefined = this.deps.desk.latest): void {
    if (miner === undefined || stream === undefined || work === undefined) return;
    const { desk } = this.deps;
    const { shareWork, blockWork } = desk.goalsOf(miner, work);
    stream.send('work', {
      work: work.id,
      height: work.parent.height + 1,
      entries: work.entries.length,
      header: encodeHeader(desk.headerOf(miner, work)).toString('hex'),
      shareTarget: targetBytes(shareWork).toString('hex'),
      tries: Math.round(blockWork),
    });
  }

  block(block: BoardBlock): void {
    const shown = this.#shown(block);
    for (const { stream, number } of this.deps.guests.all) {
      stream?.send('block', { ...shown, yours: number === shown.number });
    }
  }

  /** Schedules a `room` event for all guests. Joins and departures in quick succession share one event. */
  roomSoon(): void {
    this.#next ??= this.deps.clock.after(ROOM_EVENT_MS, () => {
      this.#next = undefined;
      const room = this.#room();
      for (const { stream } of this.deps.guests.all) stream?.send('room', room);
      this.deps.onRoomSent();
    });
  }

  /** Closes the streams of all guests. A phone reconnects unless it is told that the class is over. */
  close(isOver: boolean): void {
    this.#next?.cancel();
    for (const { stream } of this.deps.guests.all) {
      if (isOver) stream?.send('end', {});
      stream?.end();
    }
  }

  #room(): object {
    const { guests, board } = this.deps;
    const connected = guests.present.filter(({ stream }) => stream !== undefined);
    return { guests: connected.length, blocks: board.latest.map((block) => this.#shown(block)) };
  }

  /**
   * Returns a block's summary for the phones. It names the miner only in a form that other guests are allowed to see.
   */
  #shown({ height, miner }: BoardBlock): { height: number; number: number | null; name: string } {
    const number = guestNumber(miner);
    const guest = number === undefined ? undefined : this.deps.guests.withNumber(number);
    return { height, number: number ?? null, name: guest?.state === 'here' ? guest.name : miner };
  }
}
