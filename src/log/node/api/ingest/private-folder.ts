/*
 * Checks that `node.private_dir` is the folder that this node has used so far, and that the node may write to it.
 * Texts that land below the mount point of a missing volume would escape every later erasure, disclosure and backup.
 *
 * The folder has a marker, an empty file with a random name, and the database has that name. A database without a name
 * adopts the folder as it is, so an upgrade or a new data directory needs no action. To confirm another folder, the
 * operator creates the marker in it.
 */
import { constants, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { access, stat, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { Inject, Injectable } from '@nestjs/common';
import type { Registry } from 'prom-client';
import { PRIVATE_MARKER_NAME, privateMarkerName } from '../../../common/records/private-record.js';
import { syncEntry } from '../../../../common/files/sync-file.js';
import type { Clock, Timer } from '../../../../node/base/common/time/clock.js';
import { CLOCK, DATABASE, LOGGER, NODE_CONFIG, RANDOM, REGISTRY } from '../../../../node/base/common/injection-keys.js';
import type { Service } from '../../../../node/base/common/lifecycle.js';
import type { Logger } from '../../../../node/base/common/logging/logger.js';
import { mirrorGauge } from '../../../../node/base/common/mirror-metrics.js';
import type { Random } from '../../../../node/base/common/random.js';
import { Warnings } from '../../../../node/base/common/logging/warnings.js';
import { ConfigError, type NodeConfig } from '../../../../node/base/config/node-config.js';
import type { Database } from '../../../../node/base/storage/database.js';
import { openStoredText, type StoredText } from '../../../../node/base/storage/stored-text.js';

export const CHECK_PERIOD_MS = 5_000;
const MARKER_BYTES = 8;
const MAX_MARKER_AGE_MS = 3_600_000;

@Injectable()
export class PrivateFolder implements Service {
  readonly #storedMarker: StoredText;
  #marker: string | undefined;
  #checkFailure: string | undefined;
  /** A full or failing disk passes the check, so only a successful write clears this. */
  #writeFailure: string | undefined;
  #loggedWarning: string | undefined;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(RANDOM) private readonly random: Random,
    @Inject(LOGGER) private readonly log: Logger,
    @Inject(DATABASE) database: Database,
    @Inject(REGISTRY) registry: Registry,
    warnings: Warnings,
  ) {
    this.#storedMarker = openStoredText(database, 'private_marker');
    warnings.register('private', () => this.warning);
    mirrorGauge(
      registry,
      'minichain_private_dir_unusable',
      '1 if node.private_dir is missing, was replaced or refuses writes, and 0 otherwise.',
      () => Number(this.warning !== undefined),
    );
  }

  get warning(): string | undefined {
    const failure = this.#checkFailure ?? this.#writeFailure;
    return failure && `private_dir: the node refuses private records, because ${failure}`;
  }

  /** @throws ConfigError if the node has never had a folder, and can neither read nor create this one. */
  async start(): Promise<void> {
    const { privateDir } = this.config.node;
    if (privateDir === undefined) return;
    this.#marker = this.#storedMarker.load();
    if (this.#marker === undefined) prepareFirstFolder(privateDir);
    await this.#watch(privateDir);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** @throws Error if no text may be written to `folder`. */
  async check(folder: string): Promise<void> {
    try {
      await access(folder, constants.R_OK | constants.W_OK);
      this.#marker ??= this.#adopt(folder);
      await keepFresh(join(folder, this.#marker));
      this.#checkFailure = undefined;
    } catch (error) {
      this.#checkFailure = this.#explain(error as NodeJS.ErrnoException);
      throw error;
    } finally {
      this.#logChange();
    }
  }

  /** Records the outcome of a write that followed a successful check. */
  reportWrite(failure?: string): void {
    this.#writeFailure = failure && `the last write to node.private_dir failed (${failure})`;
    this.#logChange();
  }

  async #watch(folder: string): Promise<void> {
    // The failure becomes the warning.
    await this.check(folder).catch(() => {});
    // Waiting for each check keeps a hanging mount from occupying all of Node's file threads.
    if (!this.#isStopped) this.#timer = this.clock.after(CHECK_PERIOD_MS, () => void this.#watch(folder));
  }

  /** The marker is durable before its name is, so that a crash in between leaves a marker to adopt. */
  #adopt(folder: string): string {
    let marker = readdirSync(folder).find((name) => PRIVATE_MARKER_NAME.test(name));
    if (marker === undefined) {
      marker = privateMarkerName(Buffer.from(this.random.bytes(MARKER_BYTES)).toString('hex'));
      writeFileSync(join(folder, marker), '', { flag: 'wx', mode: 0o600 });
    }
    syncEntry(join(folder, marker));
    this.#storedMarker.save(marker, 'now');
    return marker;
  }

  #explain({ code, message }: NodeJS.ErrnoException): string {
    if (code !== 'ENOENT' || this.#marker === undefined)
      return `it cannot write to node.private_dir (${code ?? message})`;
    return (
      'node.private_dir is missing, or is not the folder that the node has used so far. Mount or restore that ' +
      `folder. To confirm a new folder instead, create the empty file ${this.#marker} in it`
    );
  }

  #logChange(): void {
    const { warning } = this;
    if (warning === this.#loggedWarning) return;
    this.#loggedWarning = warning;
    if (warning === undefined) this.log.info('The node can store private records again');
    else this.log.warn(warning);
  }
}

/**
 * Renews the marker's time, so that a job that deletes old files, such as `find -mtime +90 -delete`, leaves it alone.
 * @throws Error if the marker is missing.
 */
async function keepFresh(marker: string): Promise<void> {
  const now = new Date();
  if (now.getTime() - (await stat(marker)).mtimeMs < MAX_MARKER_AGE_MS) return;
  // An operator who has confirmed the folder may own the marker.
  await utimes(marker, now, now).catch(() => {});
}

function prepareFirstFolder(folder: string): void {
  try {
    // Missing parents are not created, because they may stand for a volume that is not mounted.
    if (!existsSync(folder)) {
      mkdirSync(folder, { mode: 0o700 });
      syncEntry(folder);
    }
    readdirSync(folder);
  } catch (error) {
    throw new ConfigError([
      `node.private_dir must be a folder that the node may write to: ${(error as Error).message}`,
    ]);
  }
}
