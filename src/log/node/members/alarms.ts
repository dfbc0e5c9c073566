import type { Hash } from '../../../consensus/codec.js';
import type { Logger } from '../../../node/base/common/logging/logger.js';
import type { MembersEvents } from './members.events.js';

/** Conditions that need an operator. Each is logged and emitted once, and stays listed until the node stops. */
export class Alarms {
  readonly #texts = new Set<string>();
  #contradiction: string | undefined;
  #pinnedBlockConflict: string | undefined;

  constructor(
    private readonly log: Logger,
    private readonly events: MembersEvents,
  ) {}

  /**
   * All alarms in the order in which they were raised. The exception is the alarm about contradicting final blocks,
   * which always comes first.
   */
  get all(): readonly string[] {
    return [...new Set([this.#contradiction ?? [], ...this.#texts].flat())];
  }

  raiseContradiction(block: Hash): void {
    this.#contradiction = `other members made block ${block} final, which contradicts the final block of this node: the operators have to decide`;
    this.raise(this.#contradiction);
  }

  raiseEquivocation(member: string): void {
    this.raise(`${member} has signed two votes that contradict each other: its key or its node cannot be trusted`);
  }

  /** Only the first conflict is raised, because peers can cause any number of different ones. */
  raisePinnedBlockConflict(conflict: string): void {
    this.#pinnedBlockConflict ??= conflict;
    this.raise(
      `a pinned block of this node (blockchain.checkpoints) contradicts the members: ${this.#pinnedBlockConflict}`,
    );
  }

  raise(text: string): void {
    if (this.#texts.has(text)) return;
    this.#texts.add(text);
    this.log.error(`ALARM: ${text}`);
    this.events.emit('alarm', text);
  }
}
