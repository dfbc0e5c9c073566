// How a node finds more nodes. It starts with a few configured addresses, and peers tell each other the ones that
// they know. The addresses go into the PeerBook, and Dialling connects to some of them, chosen at random.
import { Inject, Injectable } from '@nestjs/common';
import { RANDOM } from '../../base/common/injection-keys.js';
import type { Logger } from '../../base/common/logging/logger.js';
import type { Random } from '../../base/common/random.js';
import { PeerBook } from './address-book/peer-book.js';
import { OwnIdentity } from './connections/own-identity.js';
import { PeerTable } from './peer-table.js';
import type { Peer } from './peer.js';
import { isDialableFrom } from './protocol/address.js';
import type { BodyOf } from './protocol/messages.js';
import { LIMITS, checkCount } from './protocol/wire.js';
import { PEERS_LOG } from './reports/peers-log.js';

const RESPONSE_TIMEOUT_MS = 5_000;
/**
 * Number of addresses suggested to a node for which we have no slot. Among this many, at least one is likely to have a
 * free slot.
 */
const MAX_ALTERNATIVES = 16;

@Injectable()
export class Discovery {
  constructor(
    private readonly book: PeerBook,
    private readonly peers: PeerTable,
    self: OwnIdentity,
    @Inject(RANDOM) private readonly random: Random,
    @Inject(PEERS_LOG) private readonly log: Logger,
  ) {
    book.noteOwn(self.advertisedAddress);
  }

  /** Tells the other peers about a new peer, and asks it for the addresses that it knows. */
  async introduce(peer: Peer): Promise<void> {
    const { address } = peer.identity;
    if (address !== undefined) {
      for (const other of this.peers.all) {
        if (other !== peer) other.session.notify({ $case: 'peers', value: { peers: [{ address }] } });
      }
    }
    this.receive(peer, await peer.session.request({ $case: 'getPeers', value: {} }, 'peers', RESPONSE_TIMEOUT_MS));
  }

  /**
   * Learns the addresses that a peer sent, ignoring those beyond its rate limit.
   * @throws WireError `oversized-message`.
   */
  receive(peer: Peer, message: BodyOf<'peers'>): void {
    checkCount(message.peers.length, LIMITS.addresses, 'addresses');
    const count = peer.allowances.takeAddresses(message.peers.length);
    this.#learn(message.peers.slice(0, count), peer.session.remoteHost, peer.nodeId);
  }

  /**
   * Learns the addresses suggested by a node that has no slot for us.
   * @throws WireError `oversized-message`.
   */
  receiveAlternatives(message: BodyOf<'peers'>, remoteHost: string): void {
    checkCount(message.peers.length, MAX_ALTERNATIVES, 'addresses');
    this.#learn(message.peers, remoteHost);
  }

  /**
   * Returns addresses to suggest to a node for which we have no slot. The list starts at a random offset, to spread the
   * load.
   */
  alternatives(): BodyOf<'peers'> {
    const { peers } = this.serve();
    const start = Math.floor(this.random.next() * peers.length);
    return { peers: [...peers.slice(start), ...peers.slice(0, start)].slice(0, MAX_ALTERNATIVES) };
  }

  /** Returns the addresses that our peers advertise, followed by those that we have reached, most recent first. */
  serve(): BodyOf<'peers'> {
    const present = this.peers.all.flatMap(({ identity }) => identity.address ?? []);
    const reached = this.book.known.filter((entry) => entry.answeredAtMs !== undefined);
    reached.sort((a, b) => b.answeredAtMs! - a.answeredAtMs!);
    const addresses = new Set([...present, ...reached.map(({ address }) => address)]);
    return { peers: [...addresses].slice(0, LIMITS.addresses).map((address) => ({ address })) };
  }

  #learn(peers: BodyOf<'peers'>['peers'], senderHost: string, senderId?: string): void {
    for (const { address } of peers) {
      if (!isDialableFrom(address, senderHost) || !this.book.learn(address, senderHost, senderId)) continue;
      this.log.debug({ address, from: senderHost }, `Learnt address ${address}`);
    }
  }
}
