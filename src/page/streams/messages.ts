import type { FeedEvent } from '../../client/answers.js';

/**
 * A message from a tab to the hub. An open tab periodically reports which nodes it follows and whether it is visible.
 */
export type TabMessage =
  | { readonly kind: 'here'; readonly urls: readonly string[]; readonly isVisible: boolean }
  | { readonly kind: 'bye' };

/** A message from the hub to a tab: first `ready`, then updates about each node's stream. */
export type HubMessage =
  | { readonly kind: 'ready' }
  /**
   * `joined` means that the tab receives events only from now on, so it must fetch a snapshot of the node's state.
   * `resumed` means that the stream continues and no events were missed.
   */
  | { readonly kind: 'joined' | 'resumed' | 'lost'; readonly url: string }
  | { readonly kind: 'event'; readonly url: string; readonly id: string; readonly event: FeedEvent };

/** Interval between a tab's heartbeats. Browsers throttle a hidden tab to one per minute. */
export const HEARTBEAT_MS = 20_000;
