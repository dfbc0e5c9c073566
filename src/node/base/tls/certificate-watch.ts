import { Inject, Injectable } from '@nestjs/common';
import { every, type Clock, type Timer } from '../common/time/clock.js';
import { CLOCK, LOGGER } from '../common/injection-keys.js';
import type { Service } from '../common/lifecycle.js';
import type { Logger } from '../common/logging/logger.js';
import { Warnings } from '../common/logging/warnings.js';
import { NodeTls, type LiveTls } from './live-tls.js';
import type { TlsValues } from './validity.js';

const POLL_MS = 1_000;

/** Polls the node's TLS files, and reports unusable files and expiring certificates. */
@Injectable()
export class CertificateWatch implements Service {
  readonly #sections: readonly LiveTls<TlsValues>[];
  readonly #log: Logger;
  #warnings: readonly string[] = [];
  #timer: Timer | undefined;

  constructor(
    tls: NodeTls,
    warnings: Warnings,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(LOGGER) logger: Logger,
  ) {
    this.#sections = tls.sections;
    this.#log = logger.child({ module: 'tls' });
    warnings.register('certificates', () => this.#warnings.map((text) => `certificates: ${text}`));
  }

  async start(): Promise<void> {
    if (this.#sections.length === 0) return;
    for (const tls of this.#sections) tls.onChange(() => this.#log.info(`Reloaded the files of ${tls.section}`));
    this.#timer = every(this.clock, POLL_MS, () => void this.#poll());
    await this.#poll();
  }

  stop(): void {
    this.#timer?.cancel();
  }

  async #poll(): Promise<void> {
    const nowMs = this.clock.nowMs();
    const warnings: string[] = [];
    for (const tls of this.#sections) {
      await tls.poll(nowMs);
      if (tls.problem !== undefined) warnings.push(`${tls.problem}; the previous files stay in force`);
      warnings.push(...(await tls.warnings(nowMs)));
    }
    for (const warning of warnings) if (!this.#warnings.includes(warning)) this.#log.warn(warning);
    this.#warnings = warnings;
  }
}
