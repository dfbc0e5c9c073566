import type { X509Certificate } from 'node:crypto';
import { Inject, Injectable } from '@nestjs/common';
import { every, type Clock, type Timer } from '../common/clock.js';
import { CLOCK, LOGGER } from '../common/injection-keys.js';
import type { Service } from '../common/lifecycle.js';
import type { Logger } from '../common/logger.js';
import { Warnings } from '../common/warnings.js';
import { parseCertificates } from '../config/x509.js';
import { NodeTls, type LiveTls, type TlsValues } from './live-tls.js';
import { expiryWarning } from './validity.js';

const POLL_MS = 1_000;

/** Polls the node's TLS files, and reports unusable files and expiring certificates. */
@Injectable()
export class CertificateWatch implements Service {
  readonly #sections: readonly LiveTls<TlsValues>[];
  readonly #log: Logger;
  /** For each setting, the certificate in force that expires first. */
  readonly #firstToExpire = new Map<string, X509Certificate>();
  #warnings: readonly string[] = [];
  #timer: Timer | undefined;

  constructor(
    tls: NodeTls,
    warnings: Warnings,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(LOGGER) logger: Logger,
  ) {
    this.#sections = [tls.rest, tls.peers].filter((section) => section !== undefined);
    this.#log = logger.child({ module: 'tls' });
    warnings.register('certificates', () => this.#warnings.map((text) => `certificates: ${text}`));
  }

  start(): void {
    if (this.#sections.length === 0) return;
    for (const tls of this.#sections) {
      this.#recordExpiry(tls);
      tls.onChange(() => {
        this.#recordExpiry(tls);
        this.#log.info(`Reloaded the files of ${tls.section}`);
      });
    }
    this.#poll();
    this.#timer = every(this.clock, POLL_MS, () => this.#poll());
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #poll(): void {
    const nowMs = this.clock.nowMs();
    const warnings: string[] = [];
    for (const tls of this.#sections) {
      tls.poll(nowMs);
      if (tls.problem !== undefined) warnings.push(`${tls.problem}; the previous files stay in force`);
    }
    for (const [setting, certificate] of this.#firstToExpire) {
      const warning = expiryWarning(certificate, nowMs);
      if (warning !== undefined) warnings.push(`${setting}: a certificate ${warning}; see "TLS" in docs/operations.md`);
    }
    for (const warning of warnings) if (!this.#warnings.includes(warning)) this.#log.warn(warning);
    this.#warnings = warnings;
  }

  #recordExpiry({ section, current }: LiveTls<TlsValues>): void {
    for (const key of ['cert', 'ca'] as const) {
      const certificates = parseCertificates(current[key] ?? '');
      const [first] = certificates.sort((a, b) => a.validToDate.getTime() - b.validToDate.getTime());
      if (first !== undefined) this.#firstToExpire.set(`${section}.${key}`, first);
    }
  }
}
