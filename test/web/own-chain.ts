import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Page, Locator } from 'playwright-core';
import { expect } from 'vitest';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { firstStep } from './chapters.js';

/** Waits until the chapter with this number on the panel offers its first step. */
export async function begins(page: Page, number: number): Promise<void> {
  await page.getByRole('heading', { name: new RegExp(`^${number} `), level: 2 }).waitFor();
  await firstStep(page);
}

export const link = (page: Page, name: string | RegExp): Locator =>
  page.locator('.learn').getByRole('link', { name, exact: true });

/** A cluster on a chain that the reader has made, which is not the configured one. */
export interface OwnChain {
  readonly cluster: ClusterProcess;
  /** The status of node-1 on the reader's chain. */
  readonly own: Status;
  readonly status: () => Promise<Status>;
  /** Lists the stored chains, except the configured one. */
  readonly folders: () => string[];
  readonly waitUntilBack: () => Promise<void>;
  /** Ends the cluster, and starts another with the same data. */
  readonly restart: () => Promise<void>;
  readonly stop: () => Promise<void>;
}

export async function startOnOwnChain({ mayGrow = false } = {}): Promise<OwnChain> {
  const directory = removableDirectory();
  let cluster = await ClusterProcess.start(directory.path, { mayGrow });
  await cluster.command(1, 'lab', 'new-chain');
  await cluster.agree(await cluster.mine(1, 2), 1, 2, 3);
  const status = (): Promise<Status> => cluster.get<Status>(1, '/status');
  const folders = (): string[] => readdirSync(join(directory.path, 'chains')).toSorted();
  const own = await status();

  async function waitUntilBack(): Promise<void> {
    await cluster.onChain(({ name }) => name === own.network);
    await cluster.lessonHasLeft();
    expect((await status()).tip).toBe(own.tip);
  }

  async function restart(): Promise<void> {
    await cluster.stop();
    cluster = await cluster.startAgain();
  }

  async function stop(): Promise<void> {
    await cluster.stop();
    directory.remove();
  }

  return { cluster, own, status, folders, waitUntilBack, restart, stop };
}
