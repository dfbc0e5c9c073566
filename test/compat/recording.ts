/** Settings of a node, as MINICHAIN_* variables without the prefix. Paths are relative to the recording's root. */
export type Settings = Readonly<Record<string, string>>;

/** What a release reported about its network of members. A field is absent if the release lacked the feature. */
export interface LogRecording {
  readonly settings: Readonly<Record<'acme' | 'bolt', Settings>>;
  /** The time at which the members stopped. */
  readonly endMs: number;
  readonly blockHashes: readonly string[];
  /** The entry of entry.tlog-proof. */
  readonly entryId: string;
  readonly tokens: { write?: string; read?: string; private?: string };
  /** The entry that was posted with the Idempotency-Key `once` and the text `paid`. */
  readonly idempotentId: string | undefined;
  /** The records under the key `app`, which are in envelopes. */
  readonly records: readonly string[] | undefined;
  /** The folders and zips with history proofs. */
  readonly histories: readonly string[];
  /** The keys of a private record that has too many for one entry, and is therefore stored in two copies. */
  readonly copiedKeys: readonly string[] | undefined;
  /** A file that was stamped without its name. Its proof is beside it. */
  readonly stampedFile: string | undefined;
}

/** What a release reported about its network with coins. */
export interface CoinsRecording {
  readonly settings: Settings;
  readonly tip: string;
  readonly payments: { readonly mined: string; readonly pending: string; readonly dropped: string | undefined };
  /** The output of `balance alice bob --json`. */
  readonly balances: unknown;
  /** The secret key of a wallet that has coins. Its public key is beside it. */
  readonly walletFile: string | undefined;
}

/** The file recording.json in a release's archive. */
export interface Recording {
  readonly log: LogRecording;
  readonly coins: CoinsRecording | undefined;
  /** The name of the sparse chain in lab/chains. */
  readonly sparseChain: string | undefined;
  /** The chain that the cluster in `lab` was on when it ended. */
  readonly lastChain: string | undefined;
  /** The entry that only an added node has. A killed cluster has left that node's folder in `abandoned`. */
  readonly abandonedEntryId: string | undefined;
}
