// The connections of a learner's node: the real node's gRPC channels, handshake and sessions, with one session per key.
import { randomBytes } from 'node:crypto';
import type { AddressInfo, Server as TcpServer, Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Server, ServerCredentials, type ServerDuplexStream } from '@grpc/grpc-js';
import { VERSION } from '../../../common/version.js';
import { linkHeader } from '../../../consensus/block-tree.js';
import { sha256 } from '../../../consensus/hash.js';
import type { ConsensusParams } from '../../../consensus/params.js';
import { systemClock as clock } from '../../../node/base/common/time/clock.js';
import { Handshake } from '../../../node/core/peers/connections/handshake.js';
import { GrpcConnections, MAX_STREAMS_PER_CONNECTION } from '../../../node/core/peers/grpc-server/grpc-connections.js';
import { listenOnHost } from '../../../node/core/peers/grpc-server/tcp-listeners.js';
import { GrpcChannel } from '../../../node/core/peers/grpc/grpc-channel.js';
import { PEER_SERVICE_DEFINITION } from '../../../node/core/peers/grpc/grpc-definition.js';
import { GRPC_OPTIONS, GrpcDialer } from '../../../node/core/peers/grpc/grpc-dialer.js';
import { linkOf } from '../../../node/core/peers/grpc/grpc-link.js';
import { PrivateApis } from '../../../node/core/peers/grpc/private-apis.js';
import { advertise } from '../../../node/core/peers/protocol/address.js';
import { DUPLICATE_SESSION, readGoodbye, type Farewell } from '../../../node/core/peers/protocol/farewell.js';
import { HandshakeMessages } from '../../../node/core/peers/protocol/handshake-messages.js';
import { NONCE_BYTES, readHello, type SelfIdentity } from '../../../node/core/peers/protocol/hello.js';
import type { BodyOf } from '../../../node/core/peers/protocol/messages.js';
import { NodeKey } from '../../../node/core/peers/protocol/node-key.js';
import type { OwnTip } from '../../../node/core/peers/protocol/wire.js';
import type { Channel } from '../../../node/core/peers/sessions/channel.js';
import { Session } from '../../../node/core/peers/sessions/session.js';

/** Limits the sessions and the unfinished handshakes together. */
const MAX_SESSIONS = 200;
/** These ports are below those that operating systems hand out by themselves. */
const PORTS = { first: 20_000, count: 10_000 };
/** A channel does not report when its Goodbye has been written, so the process stays this long. */
const GOODBYE_MS = 500;
const NO_METER = { sent(): void {}, received(): void {}, receivedUnknown(): void {} };
export const OWN_ADDRESS = 'this is the same node';
export const HAS_MEMBERS = 'this node cannot follow the votes of members';

export interface Link {
  readonly session: Session;
  readonly nodeId: string;
  readonly key: string;
  readonly advertised: string | undefined;
  /** The addresses at which we have dialled this peer. */
  readonly dialled: Set<string>;
  readonly tip: BodyOf<'hello'>['tip'];
}

export interface LinkOwner {
  tip(): OwnTip;
  /** Must add its handlers to the session. */
  opened(link: Link): void;
  closed(link: Link, farewell: Farewell): void;
  /** A dial has led to no session. */
  failed(address: string, farewell: Farewell): void;
  /** Receives the addresses that a node without a free slot suggests. */
  redirected(message: BodyOf<'peers'>, host: string): void;
  crashed(error: unknown): void;
}

export class Links {
  #self: SelfIdentity;
  readonly #byKey = new Map<string, Link>();
  readonly #handshakes = new Set<Handshake>();
  readonly #privateApis = new PrivateApis();
  readonly #dialer = new GrpcDialer(undefined, this.#privateApis);
  readonly #server = new Server({ ...GRPC_OPTIONS, 'grpc.max_concurrent_streams': MAX_STREAMS_PER_CONNECTION });
  readonly #connections = new GrpcConnections(MAX_SESSIONS, clock, () => {});
  #listeners: readonly TcpServer[] = [];

  constructor(
    nodeId: string,
    private readonly params: ConsensusParams,
    private readonly owner: LinkOwner,
  ) {
    this.#self = {
      nodeId,
      // On one computer, a ban applies to a key. With a new key for each run, a corrected program starts afresh.
      key: NodeKey.fromSeed(randomBytes(32)),
      instanceNonce: randomBytes(8).readBigUInt64LE(),
      advertisedAddress: '',
      userAgent: `own-node/${VERSION}`,
      features: [],
    };
  }

  /** Real nodes remember addresses for days, so each name gets the same port in every run, if that port is free. */
  async listen(host: string): Promise<void> {
    this.#server.addService(PEER_SERVICE_DEFINITION, {
      connect: (call: ServerDuplexStream<Uint8Array, Uint8Array>) => {
        const channel = new GrpcChannel(call, linkOf(call, this.#privateApis), this.#privateApis);
        if (this.#handshakes.size < MAX_SESSIONS) this.#meet(channel, undefined);
        else channel.close();
      },
    });
    const injector = this.#server.createConnectionInjector(ServerCredentials.createInsecure());
    const admit = (socket: Socket): void => {
      if (this.#connections.admit(socket)) injector.injectConnection(socket);
    };
    const listenAt = (port: number): Promise<TcpServer[]> => listenOnHost(host, port, admit, () => {});
    this.#connections.start();
    const usualPort = PORTS.first + (sha256(Buffer.from(this.#self.nodeId)).readUInt32LE() % PORTS.count);
    this.#listeners = await listenAt(usualPort).catch(() => listenAt(0));
    const { port } = this.#listeners[0]!.address() as AddressInfo;
    this.#self = { ...this.#self, advertisedAddress: advertise(host, port) };
  }

  dial(address: string): void {
    const isNeedless =
      address === this.#self.advertisedAddress ||
      this.#handshakes.values().some(({ dialled }) => dialled === address) ||
      this.#byKey.values().some(({ advertised, dialled }) => advertised === address || dialled.has(address));
    if (!isNeedless && this.#handshakes.size < MAX_SESSIONS) this.#meet(this.#dialer.dial(address), address);
  }

  async close(reason: string): Promise<void> {
    for (const listener of this.#listeners) listener.close();
    const hasPeers = this.#byKey.size > 0;
    for (const { session } of this.#handshakes) session.close(reason);
    if (hasPeers) await sleep(GOODBYE_MS);
    this.#server.forceShutdown();
    this.#connections.close();
  }

  #meet(channel: Channel, dialled: string | undefined): void {
    const { owner, params } = this;
    const weDialled = dialled !== undefined;
    let link: Link | undefined;
    const closed = (reason: string): void => {
      handshake.stopWaiting();
      this.#handshakes.delete(handshake);
      const farewell = handshake.farewell ?? { reason, detail: undefined };
      if (link !== undefined) {
        this.#byKey.delete(link.key);
        owner.closed(link, farewell);
      } else if (weDialled) owner.failed(dialled, farewell);
    };
    const session: Session = new Session({
      channel,
      clock,
      meter: NO_METER,
      events: {
        misbehaved: ({ code, message }) => session.close(code, message),
        failed: (error) => owner.crashed(error),
        closed,
      },
    });
    const genesis = linkHeader(params.genesis.hash, params.genesis.header, undefined);
    const messages = new HandshakeMessages(
      this.#self,
      genesis,
      weDialled ? 'outbound' : 'inbound',
      randomBytes(NONCE_BYTES),
    );
    const handshake = new Handshake(session, messages, dialled, clock);
    this.#handshakes.add(handshake);
    const goodbye = (message: BodyOf<'goodbye'>): void => {
      handshake.farewell = readGoodbye(message);
      session.close('goodbye');
    };
    session.handlers = { goodbye };
    if (weDialled) session.handlers = { goodbye, peers: (message) => owner.redirected(message, session.remoteHost) };
    handshake.shakeHands({
      tip: () => owner.tip(),
      checkHello: (hello) => {
        const outcome = readHello(hello, params, session.remoteHost);
        if (outcome.kind !== 'accepted') session.close(outcome.reason);
        else if (outcome.identity.features.has('finality')) session.close(HAS_MEMBERS);
        else if (outcome.identity.key === this.#self.key.id) session.close(OWN_ADDRESS);
        else return outcome.identity;
        return undefined;
      },
      findSlot: ({ key }) => this.#makeRoomFor(key, handshake),
      admit: ({ key, nodeId, address }, hello) => {
        session.gate = () => true;
        session.handlers = { goodbye };
        const addresses = new Set(weDialled ? [dialled] : []);
        link = { session, nodeId, key, advertised: address, dialled: addresses, tip: hello.tip };
        this.#byKey.set(key, link);
        owner.opened(link);
      },
    });
  }

  /** If two nodes dial each other at once, both keep the session that the lower key has dialled. */
  #makeRoomFor(key: string, { session, dialled }: Handshake): boolean {
    const existing = this.#byKey.get(key);
    if (existing === undefined) return true;
    if (dialled !== undefined) existing.dialled.add(dialled);
    else if (key < this.#self.key.id) existing.session.close(DUPLICATE_SESSION);
    const hasRoom = !this.#byKey.has(key);
    if (!hasRoom) session.close(DUPLICATE_SESSION);
    return hasRoom;
  }
}
