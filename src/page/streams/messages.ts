import type { FeedEvent } from '../../client/answers.js';

/** A node whose events a tab follows. */
export interface Source {
  readonly url: string;
  readonly token?: string | undefined;
}

/**
 * A message from a tab to the hub. An open tab periodically reports which nodes it follows and whether it is visible.
 */
export type TabMessage =
  | { readonly kind: 'here'; readonly sources: readonly Source[]; readonly isVisible: boolean }
  | { readonly kind: 'bye' };

/** A message from the hub to a tab: first `ready`, then updates about each node's stream. */
export type HubMessage =
  | { readonly kind: 'ready' }
  /**
   * `joined` means that the tab receives events only from now on, so it must fetch a snapshot of the node's state.
   * `resumed` means that the stream continues and no events were missed. `refused` means that the node wants
   * another token. `StreamListener` describes the others.
   */
  | { readonly kind: 'joined' | 'resumed' | 'flowing' | 'lost' | 'full' | 'refused'; readonly url: string }
  | { readonly kind: 'event'; readonly url: string; readonly id: string; readonly event: FeedEvent };

/** Interval between a tab's `here` messages. Browsers throttle a hidden tab to one per minute. */
export const CHECK_IN_MS = 20_000;
