import { Injectable } from '@nestjs/common';

/** The topics in the order in which their warnings are reported. */
const TOPICS = ['private', 'tokens', 'certificates', 'witness', 'members', 'counters', 'names'] as const;

type Topic = (typeof TOPICS)[number];
type WarningSource = () => string | readonly string[] | undefined;

/** Passes warnings to the health service on behalf of modules that are not allowed to import that service. */
@Injectable()
export class Warnings {
  readonly #sources = new Map<Topic, WarningSource>();

  /** Registers the source of a topic. A warning lasts for as long as `source` returns it. */
  register(topic: Topic, source: WarningSource): void {
    this.#sources.set(topic, source);
  }

  current(): string[] {
    return TOPICS.flatMap((topic) => this.#sources.get(topic)?.() ?? []);
  }
}
