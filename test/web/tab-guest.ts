// A node under Node.js, with the original Buffer, crypto and SQLite, as a peer of the nodes in a tab. It shares the
// page's link to the cluster's switch.
import { pino } from 'pino';
import type { Page } from 'playwright-core';
import { MinichainClient } from '../../src/client/minichain-client.js';
import { parseConfig } from '../../src/node/base/config/load-config.js';
import { logAdditions } from '../../src/log/node/addition.js';
import { createNode } from '../../src/node/node.js';
import { channelOn } from '../../src/playground/tab/channel.js';
import type { FromCluster } from '../../src/playground/tab/cluster-messages.js';
import { Endpoint, type Frame } from '../../src/playground/tab/wire.js';
import { freePort } from '../support/free-port.js';

/** A port of the tab's switch, not of this machine. */
const GUEST_PORT = 9094;

interface Bridge {
  toCluster(frame: Frame): void;
  toGuest(frame: Frame): Promise<void>;
}

/** Call this before the page opens, because only the page's script can reach the cluster's worker. */
export async function prepareForGuest(page: Page): Promise<void> {
  await page.addInitScript(() => {
    const bridge = globalThis as unknown as Bridge;
    const guestIds = new Set<number>();
    globalThis.Worker = class extends Worker {
      constructor(url: string | URL, options?: WorkerOptions) {
        super(url, options);
        if (options?.name !== 'cluster') return;
        bridge.toCluster = (frame) => {
          if (frame.kind === 'open') guestIds.add(frame.id);
          this.postMessage({ kind: 'frame', frame }, []);
        };
        this.addEventListener('message', ({ data }: MessageEvent<FromCluster>) => {
          if (data.kind !== 'frame' || data.frame.kind === 'listen') return;
          // The page listens on no port, so every incoming connection is for the guest.
          if (data.frame.kind === 'open') guestIds.add(data.frame.id);
          if (guestIds.has(data.frame.id)) void bridge.toGuest(data.frame);
        });
      }
    };
  });
}

export interface Guest {
  readonly client: MinichainClient;
  /** The errors that the node has logged. */
  readonly faults: readonly string[];
  close(): Promise<void>;
}

/** @param settings are named like their environment variables, without `MINICHAIN_`. */
export async function joinAsGuest(page: Page, settings: Readonly<Record<string, string>>): Promise<Guest> {
  let sent = Promise.resolve();
  let isClosed = false;
  const endpoint = new Endpoint((frame) => {
    sent = sent
      .then(() => page.evaluate((one) => (globalThis as unknown as Bridge).toCluster(one), frame))
      .catch((error: unknown) => {
        // The endpoint outlives the node, and may still answer a frame while the page is being closed.
        if (!isClosed) throw error;
      });
  });
  await page.exposeFunction('toGuest', (frame: Frame) => endpoint.receive(frame));

  const httpPort = await freePort();
  const all = {
    NODE_NODE_ID: 'guest',
    NODE_DATA_DIR: ':memory:',
    NODE_HTTP_PORT: String(httpPort),
    NODE_P2P_PORT: String(GUEST_PORT),
    NETWORK_BOOTSTRAP_NODES: '127.0.0.1:9091,127.0.0.1:9092,127.0.0.1:9093',
    BLOCKCHAIN_AUTO_MINE: 'false',
    ...settings,
  };
  const config = parseConfig({
    env: Object.fromEntries(Object.entries(all).map(([name, value]) => [`MINICHAIN_${name}`, value])),
  });
  const faults: string[] = [];
  const node = await createNode(
    { ...config, blockchain: { ...config.blockchain, threads: 0 } },
    {
      logger: pino({ level: 'error' }, { write: (line) => void faults.push(line) }),
      grpcServer: false,
      additions: logAdditions,
      dialer: { dial: (address) => channelOn(endpoint.connect(Number(address.split(':').at(-1)))) },
    },
  );
  await node.listen();
  endpoint.listen(GUEST_PORT, (connection) => node.peers.acceptInbound(channelOn(connection)));
  return {
    client: new MinichainClient(`http://127.0.0.1:${httpPort}`),
    faults,
    async close() {
      await node.close();
      await sent;
      isClosed = true;
    },
  };
}
