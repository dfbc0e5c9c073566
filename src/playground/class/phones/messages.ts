export interface Work {
  readonly work: string;
  readonly height: number;
  readonly entries: number;
  /** The block header: 80 bytes as hex digits. */
  readonly header: string;
  /** The target that a hash must meet to be submitted to the room server: 32 bytes as hex digits, little endian. */
  readonly shareTarget: string;
  /** Average number of hashes that this phone needs for a block. */
  readonly tries: number;
}

/** A nonce that meets the share target. */
export interface Found {
  readonly job: Work;
  readonly nonce: number;
  readonly hash: string;
}

/** Message to the mining worker: new work, or undefined to stop mining. */
export type ToMiner = Work | undefined;

export type FromMiner =
  | { readonly kind: 'speed'; readonly triesPerSecond: number }
  /** A sample hash for display. */
  | { readonly kind: 'try'; readonly hash: string }
  | ({ readonly kind: 'found' } & Found);
