/**
 * The features that every node of this version announces in its Hello.
 * `unsupported`: the node ignores messages of unknown types, and answers unknown requests with Unsupported.
 * `compact-blocks`: the node rebuilds announced blocks from its mempool.
 */
export const FEATURE_NAMES = ['unsupported', 'compact-blocks'] as const;

/**
 * The other features are announced by a PeerExtension.
 * `finality`: the node follows final blocks, even to a chain with less work.
 * `member-versions`: the node follows the versions of the member list in the log.
 * `proposer`: the node exchanges presence messages and links, and follows the proposer rule.
 * `receipts`: the node confirms each message with entries, which lets the sender keep the link free for votes.
 */
export type Feature = (typeof FEATURE_NAMES)[number] | 'finality' | 'member-versions' | 'proposer' | 'receipts';

const MAX_FEATURES = 64;
const FEATURE_PATTERN = /^[a-z0-9.-]{1,32}$/;

/** Reads the feature names of a peer's Hello, including unknown ones. Malformed and excess names are dropped. */
export function readFeatures(names: readonly string[]): ReadonlySet<string> {
  return new Set(names.filter((name) => FEATURE_PATTERN.test(name)).slice(0, MAX_FEATURES));
}
