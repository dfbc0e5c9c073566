import { randomBytes } from 'node:crypto';
import { systemClock } from '../../src/node/base/common/time/clock.js';
import { linkHeader } from '../../src/consensus/block-tree.js';
import type { TlsSection } from '../../src/node/base/config/node-config.js';
import type { ConsensusParams } from '../../src/consensus/params.js';
import { GrpcDialer } from '../../src/node/core/peers/grpc/grpc-dialer.js';
import { PeerTrust } from '../../src/node/core/peers/grpc/peer-trust.js';
import type { BodyOf } from '../../src/node/core/peers/protocol/messages.js';
import { HandshakeMessages } from '../../src/node/core/peers/protocol/handshake-messages.js';
import { Session, type HandlerTable } from '../../src/node/core/peers/sessions/session.js';
import { silentLog } from './chain-builders.js';
import { identityOf, keyOf } from './test-identity.js';
import { waitFor } from './wait.js';

/** A minimal peer over real gRPC. It completes the handshake and then sends only what the test tells it to. */
export interface GrpcPeer {
  readonly session: Session;
  /** The node's Hello. */
  readonly hello: BodyOf<'hello'>;
  /** Why the session ended, once it has. */
  closedBecause(): string | undefined;
}

/** @throws Error with the reason if the node rejects the connection instead of sending Hello. */
export async function connectGrpcPeer(
  address: string,
  params: ConsensusParams,
  handlers: HandlerTable = {},
  nodeId = 'test-peer',
  tls?: TlsSection,
  key = keyOf(nodeId),
): Promise<GrpcPeer> {
  let hello: BodyOf<'hello'> | undefined;
  let goodbye: string | undefined;
  let closed: string | undefined;
  const meter = { sent: () => {}, received: () => {}, receivedUnknown: () => {} };
  const session: Session = new Session({
    channel: dialerFor(tls).dial(address),
    clock: systemClock,
    meter,
    events: {
      // The session reports a message without a handler as misbehaviour. Ignore that, because tests leave messages such
      // as block announcements unhandled.
      misbehaved: () => {},
      failed: (error) => {
        throw error;
      },
      closed: (reason) => (closed = goodbye ?? reason),
    },
  });
  session.handlers = {
    hello: (value) => void (hello = value),
    proof: () => {},
    goodbye: ({ reason }) => void (goodbye = reason),
    ping: ({ tip }) => ({ $case: 'pong', value: { tip } }),
    getPeers: () => ({ $case: 'peers', value: { peers: [] } }),
    getMempool: () => ({ $case: 'mempool', value: { ids: [] } }),
    newTransactions: () => {},
    peers: () => {},
    ...handlers,
  };
  session.open();
  const genesis = linkHeader(params.genesis.hash, params.genesis.header, undefined);
  const self = identityOf(nodeId, { key, instanceNonce: BigInt(Math.floor(Math.random() * 2 ** 48)) });
  const handshake = new HandshakeMessages(self, genesis, 'outbound', randomBytes(32));
  session.notify({ $case: 'hello', value: handshake.hello(genesis) });
  const theirs = await waitFor('the node says Hello or closes', () => hello ?? closed);
  if (typeof theirs === 'string') throw new Error(`turned away: ${theirs}`);
  session.notify({ $case: 'proof', value: handshake.prove(theirs) });
  return { session, hello: theirs, closedBecause: () => closed };
}

export function dialerFor(files: TlsSection | undefined): GrpcDialer {
  return new GrpcDialer(files && new PeerTrust({ current: files, onChange: () => {} }, silentLog));
}
