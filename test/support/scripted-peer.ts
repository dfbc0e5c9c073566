import type { ChainService } from '../../src/node/core/chain/chain.service.js';
import type { BlockNode } from '../../src/consensus/block-tree.js';
import type { RuleError } from '../../src/consensus/rule-error.js';
import type { Channel } from '../../src/node/core/peers/sessions/channel.js';
import type { SelfIdentity } from '../../src/node/core/peers/protocol/hello.js';
import { serveHeaders } from '../../src/node/core/peers/header-sync.js';
import type { Body, BodyCase, BodyOf, WireError } from '../../src/node/core/peers/protocol/messages.js';
import { Peer } from '../../src/node/core/peers/peer.js';
import type { NodeKey } from '../../src/node/core/peers/protocol/node-key.js';
import { HandshakeMessages } from '../../src/node/core/peers/protocol/handshake-messages.js';
import { Allowances } from '../../src/node/core/peers/defence/allowances.js';
import { PeerBudgets } from '../../src/node/core/peers/defence/budget.js';
import { serveBlocks } from '../../src/node/core/peers/block-transfer/serve-blocks.js';
import { Session, type HandlerTable } from '../../src/node/core/peers/sessions/session.js';
import { decodeHashes, decodeTip, encodeTip, LIMITS, type PeerTip } from '../../src/node/core/peers/protocol/wire.js';
import type { MemoryNetwork } from '../../src/playground/simulation/memory-network.js';
import { identityOf, keyOf } from './test-identity.js';

const silentMeter = { sent: () => {}, received: () => {}, receivedUnknown: () => {} };

/** Fields that override those of a scripted peer's honest Hello. */
export type HelloChange = Partial<BodyOf<'hello'>>;

/**
 * A peer that a test controls. It records every message and responds only through the given handlers. Once both Hellos
 * have been exchanged it proves its key, unless `isProving` is false.
 */
export class ScriptedPeer {
  readonly received: Body[] = [];
  handlers: HandlerTable;
  session!: Session;
  closedBecause: string | undefined;
  /** The peer's key. Defaults to a key derived from its name. */
  key: NodeKey;
  isProving = true;
  /** The last Hello and Proof that this peer sent. */
  ours: BodyOf<'hello'> | undefined;
  proof: BodyOf<'proof'> | undefined;
  #direction: 'inbound' | 'outbound' = 'inbound';
  #handshake: HandshakeMessages | undefined;
  #theirs: BodyOf<'hello'> | undefined;

  constructor(
    readonly net: MemoryNetwork,
    readonly name: string,
    handlers: HandlerTable = {},
  ) {
    this.handlers = handlers;
    this.key = keyOf(name);
  }

  get address(): string {
    return `${this.name}:9000`;
  }

  /** Accepts incoming channels. */
  listen(): void {
    this.net.listen(this.address, (channel) => this.open(channel));
  }

  /** Dials a node. */
  dial(address: string): void {
    this.open(this.net.dialerOf(this.name).dial(address), 'outbound');
  }

  open(channel: Channel, direction: 'inbound' | 'outbound' = 'inbound'): void {
    this.closedBecause = undefined;
    this.#direction = direction;
    this.#handshake = undefined;
    this.#theirs = undefined;
    this.session = new Session({
      channel,
      clock: this.net.clock,
      meter: silentMeter,
      events: {
        misbehaved: () => {},
        failed: (error) => {
          throw error;
        },
        closed: (reason) => {
          this.closedBecause = this.last('goodbye')?.reason ?? reason;
        },
      },
    });
    this.session.handlers = new Proxy<HandlerTable>(
      {},
      {
        get: (_, kind: BodyCase) => (value: never) => {
          this.received.push({ $case: kind, value } as Body);
          if (kind === 'hello') this.#onHello(value);
          return this.handlers[kind]?.(value);
        },
      },
    );
    this.session.open();
  }

  /** Sends the Hello of a node with this genesis block and tip. */
  sayHello(genesis: BlockNode, tip: BlockNode = genesis, change: HelloChange = {}): void {
    const advertisedAddress = this.address;
    const honest = identityOf(this.name, { key: this.key, advertisedAddress, userAgent: 'scripted' });
    const self: SelfIdentity = {
      ...honest,
      nodeId: change.nodeId ?? honest.nodeId,
      instanceNonce: change.instanceNonce ?? honest.instanceNonce,
    };
    const handshake = new HandshakeMessages(self, genesis, this.#direction, this.net.random.bytes(32));
    this.ours = { ...handshake.hello(tip), ...change };
    this.session.notify({ $case: 'hello', value: this.ours });
    if (this.#handshake !== undefined) return;
    this.#handshake = handshake;
    this.#prove();
  }

  #onHello(hello: BodyOf<'hello'>): void {
    this.#theirs = hello;
    this.#prove();
  }

  #prove(): void {
    if (!this.isProving || this.#handshake === undefined || this.#theirs === undefined) return;
    this.proof = this.#handshake.prove(this.#theirs);
    this.session.notify({ $case: 'proof', value: this.proof });
  }

  count(kind: BodyCase): number {
    return this.received.filter(({ $case }) => $case === kind).length;
  }

  last<C extends BodyCase>(kind: C): BodyOf<C> | undefined {
    return this.received.findLast(({ $case }) => $case === kind)?.value as BodyOf<C> | undefined;
  }
}

/** Returns the handlers of an honest node that has this chain. */
export function serving(chain: ChainService): HandlerTable {
  return {
    getHeaders: ({ locator }) => {
      const headers = serveHeaders(chain, decodeHashes(locator, LIMITS.locator), undefined);
      return { $case: 'headers', value: { headers: headers.map((raw) => ({ raw })) } };
    },
    getBlocks: (message) => ({ $case: 'blocks', value: serveBlocks(chain, message) }),
    getPeers: () => ({ $case: 'peers', value: { peers: [] } }),
    getMempool: () => ({ $case: 'mempool', value: { ids: [] } }),
    ping: () => ({ $case: 'pong', value: { tip: encodeTip(chain.tip) } }),
  };
}

/** Our end of a session with a scripted peer, as the sync and block download code see it. */
export interface PeerLink {
  readonly peer: Peer;
  readonly remote: ScriptedPeer;
  /** Error codes of the misbehaviour that the session reported. */
  readonly blamed: string[];
}

export function linkTo(net: MemoryNetwork, name: string, handlers: HandlerTable, tip: BlockNode | PeerTip): PeerLink {
  const remote = new ScriptedPeer(net, name, handlers);
  remote.listen();
  const blamed: string[] = [];
  const session = new Session({
    channel: net.dialerOf('us').dial(remote.address),
    clock: net.clock,
    meter: silentMeter,
    events: {
      misbehaved: ({ code }: WireError | RuleError) => void blamed.push(code),
      failed: (error) => {
        throw error;
      },
      closed: () => {},
    },
  });
  session.open();
  const features = new Set<string>();
  const identity = {
    key: keyOf(name).id,
    nodeId: name,
    instanceNonce: 0n,
    userAgent: '',
    address: remote.address,
    features,
  };
  const shown = 'length' in tip ? tip : decodeTip(encodeTip(tip));
  return {
    peer: new Peer({
      identity,
      session,
      direction: 'outbound',
      dialled: remote.address,
      tip: shown,
      connectedAtMs: net.clock.monotonicMs(),
      lastSeenMs: net.clock.nowMs(),
      budget: new PeerBudgets(net.clock).open(session),
      allowances: new Allowances(net.clock),
    }),
    remote,
    blamed,
  };
}
