/** The HTTP header that marks a write as a lesson's own, so that the lesson's chain may still be deleted. */
export const LESSON_HEADER = 'minichain-lesson';

/**
 * The HTTP header of the response to any other write on a chain that a lesson has started. It names the user's earlier
 * chain, and is empty if the node does not know that.
 */
export const EARLIER_CHAIN_HEADER = 'minichain-earlier-chain';
