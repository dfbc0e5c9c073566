// Plain data about one run. The workload, the recorder and the nemesis append to it, and checks.ts reads it.

export interface BlockId {
  readonly height: number;
  readonly hash: string;
}

export interface Entry {
  readonly id: string;
  /** Unique within a run, except for approvals of the member list. */
  readonly data: string;
  readonly isSigned?: boolean;
}

export interface Block extends BlockId {
  readonly entries: readonly Entry[];
}

/** A value together with the node that reported it. */
export type From<T> = T & { readonly node: string };

export interface Acknowledgement extends From<Entry> {
  /** Length of `Recording.posted` when the response arrived. Entries from that index on were first sent after it. */
  readonly postedBefore: number;
}

/**
 * One request that posted an entry or a list, whatever the response. A node's processes are numbered from 1, and only
 * those from `firstProcess` to `lastProcess` can have received the request.
 */
export interface Attempt {
  readonly node: string;
  readonly texts: readonly string[];
  /** The first process that was not known to be dead when the request began. */
  readonly firstProcess: number;
  /** The last process that had been started when the request ended. It may accept the entries even after a timeout. */
  readonly lastProcess: number;
}

/**
 * A node called a block final. `status` and `event` name its highest final block; `block` and `entry` name any final block.
 * A `status` claim was requested after all earlier claims of the same node had arrived. Events can arrive late.
 */
export type FinalClaim = From<BlockId> &
  ({ readonly source: 'status' | 'event' | 'block' } | { readonly source: 'entry'; readonly id: string });

/** A period in which no quorum of members could both reach each other and save their votes. */
export interface Outage {
  readonly cause: string;
  /** Length of `Recording.posted` when the outage began. */
  readonly postedBefore: number;
  /** Length of `Recording.finals` when the outage ended. */
  readonly finalsAtEnd: number;
}

/** A period in which a sender posted to one node faster than the log drained. */
export interface Overload {
  readonly node: string;
  /** The Retry-After header of each 503 for a full mempool. */
  readonly retryAfters: readonly (string | null)[];
  /** Length of `Recording.posted` at the first 503. */
  readonly postedBefore: number;
  /** Length of `Recording.finals` when the sender stopped. */
  readonly finalsAtEnd: number;
}

/** What a node serves at the end of the run. */
export interface EndState {
  readonly node: string;
  /** The active chain, indexed by height. */
  readonly blocks: readonly Block[];
  readonly finalHeight: number;
  /** The leaves of the transparency log for all final blocks. */
  readonly leaves: readonly Buffer[];
  readonly checkpoint: string | undefined;
  /** The node's export of the member list. */
  readonly memberList: string | undefined;
}

export interface Recording {
  /** The export of the member list at the end of the run. All proofs and checkpoints are verified with it. */
  memberList: string;
  /** The data of every entry that was sent, acknowledged or not, in the order of the first attempts. */
  readonly posted: string[];
  readonly attempts: Attempt[];
  readonly acknowledged: Acknowledgement[];
  /** Number of waiting posts whose entries the node had shown, and that a kill then left without a response. */
  interruptedPosts: number;
  readonly finals: FinalClaim[];
  readonly checkpoints: From<{ readonly note: string }>[];
  readonly proofs: From<{ readonly id: string; readonly text: string }>[];
  readonly alarms: From<{ readonly text: string }>[];
  /** Faults whose effect was observed, in order. */
  readonly faults: { readonly kind: string; readonly effect: string }[];
  readonly outages: Outage[];
  readonly overloads: Overload[];
  readonly endStates: EndState[];
  /** Reasons why the run could not finish, such as a wait that timed out. */
  readonly errors: string[];
}

export function emptyRecording(): Recording {
  return {
    memberList: '',
    posted: [],
    attempts: [],
    acknowledged: [],
    interruptedPosts: 0,
    finals: [],
    checkpoints: [],
    proofs: [],
    alarms: [],
    faults: [],
    outages: [],
    overloads: [],
    endStates: [],
    errors: [],
  };
}
