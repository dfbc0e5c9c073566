import type { Clock, Timer } from '../../../node/common/clock.js';
import { guestNumber } from '../../../common/guest-label.js';
import { encodeHeader } from '../../../consensus/header.js';
import type { WorkDesk } from './desk/work-desk.js';
import { targetBytes, type Work } from './desk/work.js';
import type { BlockBoard, BoardBlock } from './block-board.js';
import type { Guest, Guests } from './guests.js';

/** Minimum interval between `room` events. */
const NEWS_MS = 1_000;

interface RoomNewsInit {
  readonly guests: Guests;
  readonly board: BlockBoard;
  readonly desk: WorkDesk;
  readonly clock: Clock;
  /** Called after a `room` event has been sent to all guests. */
  readonly told: () => void;
}

/** Sends events to the phones, in the format that their page expects. */
export class RoomNews {
  #next: Timer | undefined;

  constructor(private readonly given: RoomNewsInit) {}

  /** Sends the initial events to a guest that has just connected. */
  greet(guest: Guest): void {
    this.you(guest);
    guest.line?.send('room', this.#room());
    this.work(guest);
  }

  you({ line, name, state, blocks, shares }: Guest): void {
    line?.send('you', { name, state, mode: this.given.desk.mode, blocks, shares });
  }

  /**
   * Sends the phone a header that already commits to its own coinbase, so that the phone only has to vary the nonce.
   */
  work({ miner, line }: Guest, work: Work | undefined = this.given.desk.latest): void {
    if (miner === undefined || line === undefined || work === undefined) return;
    const { desk } = this.given;
    const { shareWork, blockWork } = desk.goalsOf(miner, work);
    line.send('work', {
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
    for (const { line, number } of this.given.guests.all) {
      line?.send('block', { ...shown, yours: number === shown.number });
    }
  }

  /** Schedules a `room` event for all guests. Joins and departures in quick succession share one event. */
  roomSoon(): void {
    this.#next ??= this.given.clock.after(NEWS_MS, () => {
      this.#next = undefined;
      const room = this.#room();
      for (const { line } of this.given.guests.all) line?.send('room', room);
      this.given.told();
    });
  }

  /** Notifies all guests that the lesson is over and closes their streams. */
  end(): void {
    this.#next?.cancel();
    for (const { line } of this.given.guests.all) {
      line?.send('end', {});
      line?.end();
    }
  }

  #room(): object {
    const { guests, board } = this.given;
    return { guests: guests.present.length, blocks: board.latest.map((block) => this.#shown(block)) };
  }

  /** Returns the block with the miner name that other guests may see. */
  #shown({ height, miner }: BoardBlock): { height: number; number: number | null; name: string } {
    const number = guestNumber(miner);
    const guest = number === undefined ? undefined : this.given.guests.withNumber(number);
    return { height, number: number ?? null, name: guest?.state === 'here' ? guest.name : miner };
  }
}
