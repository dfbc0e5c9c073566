import type { Browser } from 'playwright-core';
import { afterAll, beforeAll } from 'vitest';
import type { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { openBrowser } from './browser.js';
import { startShipmentLog } from './shipment-log.js';

export interface ShipmentLog {
  readonly browser: Browser;
  readonly cluster: ClusterProcess;
  /** A directory for downloads. */
  readonly path: string;
}

/** Starts a browser and three members, which all tests of a file share. */
export function useShipmentLog(): ShipmentLog {
  const directory = removableDirectory();
  let browser: Browser;
  let cluster: ClusterProcess;
  beforeAll(async () => {
    browser = await openBrowser();
    cluster = await startShipmentLog(directory.path);
  });
  afterAll(async () => {
    await browser.close();
    await cluster.stop();
    directory.remove();
  });
  return {
    get browser() {
      return browser;
    },
    get cluster() {
      return cluster;
    },
    path: directory.path,
  };
}
