interface KindFacts {
  /** The messages with the same job in Bitcoin's protocol. A slash separates alternatives. */
  readonly bitcoin?: string;
  /** Nodes also send it while nothing happens, so it is hidden until asked for. */
  readonly isRoutine?: true;
}

/** A kind may have the texts `wire.KIND`, which replaces its name as the label, and `wire.KIND.for`, its purpose. */
const FACTS = {
  hello: { bitcoin: 'version' },
  proof: { bitcoin: 'verack' },
  ping: { bitcoin: 'ping', isRoutine: true },
  pong: { bitcoin: 'pong', isRoutine: true },
  getPeers: { bitcoin: 'getaddr', isRoutine: true },
  peers: { bitcoin: 'addr', isRoutine: true },
  getChainLength: { isRoutine: true },
  chainLength: { isRoutine: true },
  getHeaders: { bitcoin: 'getheaders' },
  headers: { bitcoin: 'headers' },
  getBlocks: { bitcoin: 'getdata' },
  blocks: { bitcoin: 'block' },
  newBlock: { bitcoin: 'cmpctblock / headers, getdata, block' },
  newTransactions: { bitcoin: 'inv, getdata, tx' },
  getTransactions: { bitcoin: 'getdata' },
  transactions: { bitcoin: 'tx' },
  getMempool: { bitcoin: 'mempool' },
  mempool: { bitcoin: 'inv' },
  verdict: {},
  goodbye: {},
  unsupported: {},
  newCompactBlock: { bitcoin: 'cmpctblock' },
  getBlockEntries: { bitcoin: 'getblocktxn' },
  blockEntries: { bitcoin: 'blocktxn' },
  votes: {},
  presence: { isRoutine: true },
  receipt: { isRoutine: true },
  unknown: {},
  // This is not a message. It marks the end of a session.
  closed: {},
} satisfies Record<string, KindFacts>;

export type RecordedKind = keyof typeof FACTS;
export const KINDS: Readonly<Record<RecordedKind, KindFacts>> = FACTS;

export const MESSAGE_KINDS = Object.keys(KINDS) as [RecordedKind, ...RecordedKind[]];

export function protoFileOf(kind: RecordedKind): string {
  return kind === 'votes' || kind === 'presence' ? 'members.proto' : 'peer.proto';
}

/** Returns the name in the .proto file, or undefined for the two kinds that have none. */
export function protoNameOf(kind: RecordedKind): string | undefined {
  return kind === 'unknown' || kind === 'closed' ? undefined : kind[0]!.toUpperCase() + kind.slice(1);
}
