/**
 * The limits of a lab. The node enforces them, and the command line and scenarios check them before sending a request.
 */
export const MAX = {
  /** The size to which `lab add` can grow a cluster. The page has a letter for this many nodes. */
  nodes: 26,
  /** How long a fault may last. */
  seconds: 86_400,
  /**
   * Delay of a link. Even at this maximum, a round trip stays well below the 15 s of silence after which a peer counts
   * as lost.
   */
  delayMs: 5_000,
  hashRate: 1_000_000_000_000,
  /** Payments in a block. Each has an input and an output, and a block has at most 2,000 of those. */
  payments: 1_000,
  /** The highest limit on the entries and payments in a block. */
  limit: 1_000,
  /** Interval between two blocks. */
  blockSeconds: 600,
};

export const MINING_MODES = ['off', 'entries', 'always'] as const;

export const PROCESS_VERBS = ['kill', 'stop', 'start', 'pause', 'resume'] as const;

/** The ways in which the lab can make a block invalid on any network. */
export const PLAIN_CHEATS = [
  'little-work',
  'changed-entry',
  'easy-target',
  'future-time',
  'repeated-entry',
  'forged-signature',
] as const;

/** These need a network with coins. */
export const COIN_CHEATS = ['double-spend', 'stolen-output', 'large-reward'] as const;

export const CHEATS = [...PLAIN_CHEATS, ...COIN_CHEATS] as const;
