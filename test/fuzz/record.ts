import type { Channel } from '../../src/node/core/peers/sessions/channel.js';
import { MemoryNetwork } from '../../src/playground/simulation/memory-network.js';
import { accept, mineOn } from '../support/chain-builders.js';
import { openHost, waitUntil } from '../support/peers-host.js';
import { postAll } from '../support/post-all.js';
import { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { VirtualClock } from '../../src/playground/simulation/virtual-clock.js';

const BLOCKS = 6;
let recorded: Promise<Buffer[]> | undefined;

/**
 * Returns the messages that a node with a few blocks and entries sends to an empty node, in order: Hello, responses,
 * announcements and heartbeats. They can be replayed because responses refer to requests by number, and every new node
 * numbers its requests the same way.
 */
export function recordConversation(): Promise<Buffer[]> {
  recorded ??= record();
  return recorded;
}

async function record(): Promise<Buffer[]> {
  const net = new MemoryNetwork(new VirtualClock(), new SeededRandom(7));
  const listener = openHost(net, 'listener');
  const messages: Buffer[] = [];
  net.listen(listener.address, (channel) => listener.peers.acceptInbound(tapped(channel, messages)));
  const sender = openHost(net, 'teller', { bootstrap: [listener.address] });
  for (let n = 0; n < BLOCKS; n++) accept(sender.chain, mineOn(sender.chain.tip, [`entry ${n}`]));
  for (let n = 0; n < 3; n++) void sender.mempool.submit(`pending ${n}`);
  const isSynced = (): boolean => listener.chain.tip === listener.chain.node(sender.chain.tip.hash);
  await waitUntil(net, () => isSynced() && listener.mempool.size === 3, 'the listener has all blocks and entries');
  accept(sender.chain, mineOn(sender.chain.tip, ['announced']));
  void sender.mempool.submit('announced too');
  const pending = Array.from({ length: 40 }, (_, n) => `${n}`.padEnd(400, 'x'));
  void postAll(sender.mempool, pending);
  await waitUntil(net, () => listener.mempool.size > pending.length, 'the listener has the pending entries');
  accept(sender.chain, mineOn(sender.chain.tip, sender.mempool.list(0, 100)));
  await net.clock.advance(10_000);
  sender.close();
  listener.close();
  return messages;
}

function tapped(channel: Channel, messages: Buffer[]): Channel {
  return {
    remoteHost: channel.remoteHost,
    open: (events) =>
      channel.open({
        message: (bytes) => {
          messages.push(Buffer.from(bytes));
          events.message(bytes);
        },
        drained: () => events.drained(),
        closed: (reason) => events.closed(reason),
      }),
    pause: () => {},
    resume: () => {},
    send: (bytes) => channel.send(bytes),
    close: () => channel.close(),
  };
}
