import { afterEach, beforeEach } from 'vitest';
import { MemoryNetwork } from '../../src/playground/simulation/memory-network.js';
import { openHost, type HostOptions, type PeersHost } from './peers-host.js';
import { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { chooseSeed } from './seed.js';
import { VirtualClock } from '../../src/playground/simulation/virtual-clock.js';

/** A memory network under a virtual clock, and the hosts that a test opens on it. */
export interface HostNetwork {
  readonly clock: VirtualClock;
  readonly net: MemoryNetwork;
  /** The hosts to close after the test. */
  readonly hosts: PeersHost[];
  readonly open: (name: string, options?: HostOptions) => PeersHost;
}

/** Creates a new network for each test in a describe block, and closes its hosts afterwards. */
export function onHostNetwork(begin: (network: HostNetwork) => void): void {
  let hosts: PeersHost[];
  beforeEach(() => {
    const clock = new VirtualClock();
    const net = new MemoryNetwork(clock, new SeededRandom(chooseSeed()));
    const opened: PeersHost[] = (hosts = []);
    const open: HostNetwork['open'] = (name, options) => {
      const host = openHost(net, name, options);
      opened.push(host);
      return host;
    };
    begin({ clock, net, hosts, open });
  });
  afterEach(() => {
    for (const host of hosts) host.close();
  });
}
