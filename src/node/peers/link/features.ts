/**
 * The features that this version names in its Hello. `unsupported`: ignores bodies that it does not know, and answers
 * requests of such a kind with Unsupported. `compact-blocks`: rebuilds announced blocks from its mempool.
 */
export const FEATURE_NAMES = ['unsupported', 'compact-blocks'] as const;

/**
 * Named only by nodes that have a member list. `finality`: follows what the members' votes made final. `member-versions`:
 * follows the versions of the list in the log.
 */
export const MEMBER_FEATURE_NAMES = ['finality', 'member-versions'] as const;

export type Feature = (typeof FEATURE_NAMES | typeof MEMBER_FEATURE_NAMES)[number];

const MAX_FEATURES = 64;
const FEATURE_PATTERN = /^[a-z0-9.-]{1,32}$/;

/** The feature names of a peer's Hello, those that this version does not know too. Names out of bounds are left out. */
export function readFeatures(names: readonly string[]): ReadonlySet<string> {
  return new Set(names.filter((name) => FEATURE_PATTERN.test(name)).slice(0, MAX_FEATURES));
}
