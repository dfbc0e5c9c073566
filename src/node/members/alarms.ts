import type { Hash } from '../../consensus/codec.js';
import type { Logger } from '../common/logger.js';
import type { MembersEvents } from './members.events.js';

/** Conditions that need an operator. Each is logged and emitted once, and stays listed until the node stops. */
export class Alarms {
  readonly #texts = new Set<string>();

  constructor(
    private readonly log: Logger,
    private readonly events: MembersEvents,
  ) {}

  get all(): readonly string[] {
    return [...this.#texts];
  }

  raiseContradiction(block: Hash): void {
    this.raise(
      `other members made block ${block} final, which contradicts the final block of this node: people have to decide`,
    );
  }

  raiseEquivocation(member: string): void {
    this.raise(`${member} has signed two votes that contradict each other: its key or its node cannot be trusted`);
  }

  raise(text: string): void {
    if (this.#texts.has(text)) return;
    this.#texts.add(text);
    this.log.error(`ALARM: ${text}`);
    this.events.emit('alarm', text);
  }
}
