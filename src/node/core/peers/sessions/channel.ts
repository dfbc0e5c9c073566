/** The events that a channel reports to its session. */
export interface ChannelEvents {
  /** Delivers one encoded PeerMessage. */
  message(bytes: Uint8Array): void;
  /** The channel accepts messages again after `send` returned false. */
  drained(): void;
  /** The channel was closed by either side or by an error. Called once, as the last event. */
  closed(reason: string): void;
}

/**
 * An ordered, bidirectional stream of encoded messages between two nodes, on which a session runs. The two transports
 * that implement it are gRPC and the simulator's in-memory network.
 */
export interface Channel {
  /** The remote host as the transport sees it, for bans and logs. It is an IP address once connected. */
  readonly remoteHost: string;
  /** The node id proved by mTLS. Undefined without mTLS or before the connection is established. */
  readonly provenNodeId?: string | undefined;
  /**
   * Bytes received so far, including those of an incomplete message. Undefined if the transport does not report them.
   */
  readonly receivedBytes?: number | undefined;
  /** Lets the receive window grow up to `maxBytes`, as far as the link needs. The initial window is 64 KiB. */
  widen?(maxBytes: number): void;
  /** Informs the channel of the remote node's id, once that node has proved its key. */
  named?(nodeId: string): void;
  /**
   * Starts delivering events, including messages that arrived earlier. Called once, possibly after the first `send`.
   */
  open(events: ChannelEvents): void;
  /**
   * Sends one encoded message. If this returns false, the message was accepted but the caller must wait for `drained`.
   */
  send(bytes: Uint8Array): boolean;
  /**
   * Stops delivery and applies backpressure to the sender until `resume`. A few buffered messages may still be
   * delivered.
   */
  pause(): void;
  resume(): void;
  /** Ends the stream after all sent messages have been written. */
  close(): void;
}

/** Opens channels to other nodes. A failed dial is a channel that closes before its first message. */
export interface Dialer {
  /** @param address "host:port". A DNS name is resolved again on every dial. */
  dial(address: string): Channel;
  /**
   * Returns the IP addresses of a host name, and rejects if there are none. Omitted if every name denotes a single
   * host.
   */
  resolve?(host: string): Promise<readonly string[]>;
}

export const DIALER = Symbol('Dialer');

/** Wraps each channel before a session uses it. Without a wrapper, sessions use channels directly. */
export type ChannelWrapper = (channel: Channel) => Channel;

export const CHANNEL_WRAPPER = Symbol('ChannelWrapper');
