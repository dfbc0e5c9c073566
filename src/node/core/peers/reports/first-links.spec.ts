import { beforeEach, describe, expect, it } from 'vitest';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import { greet, type PeersHost } from '../../../../../test/support/peers-host.js';
import { readableLogger } from '../../../base/common/logging/logger.js';

describe('The readable log of a node that has just met six peers', () => {
  let network: HostNetwork;
  onHostNetwork((opened) => (network = opened));

  let text: string;
  let host: PeersHost;
  beforeEach(async () => {
    text = '';
    host = network.open('a', { log: readableLogger('info', { write: (line) => void (text += line) }, false) });
    for (const name of 'bcdefg') await greet(network.net, host, name);
  });

  it('names three of them, and says where to find the others', () => {
    expect(text.match(/Connected.*/g)).toEqual([
      'Connected to peer b at b:9000',
      'Connected to peer c at c:9000',
      'Connected to peer d at d:9000; see all peers with `minichain peers`',
    ]);
  });

  it('names a peer that comes later', async () => {
    await network.clock.advance(30_000);
    await greet(network.net, host, 'late');
    expect(text).toContain('Connected to peer late');
  });

  it('names a peer that returns', async () => {
    host.peers.controls.refuse('g');
    host.peers.controls.allow('g');
    await greet(network.net, host, 'g');
    expect(text).toMatch(/Disconnected from g[^]*Connected to peer g/);
  });
});
