import type { FeedEvent } from '../../client/answers.js';
import { isTokenRefusal } from '../../client/minichain-error.js';
import type { NodeClient } from '../kit/ask/node-client.js';
import { downReason } from './down-reason.js';

interface StreamListener {
  /** Called when the stream opens. After a disconnect, the missed events or a `reset` event follow. */
  opened(): void;
  event(event: FeedEvent, id: string): void;
  /** Called once per outage when the stream is cut or cannot be opened. Reconnecting continues. */
  lost(reason: string): void;
}

/**
 * Delivers a node's events until `signal` is aborted. Keeps reconnecting while the node is down or has not started yet.
 * @throws CliError if the node refuses the token.
 */
export async function followEvents(client: NodeClient, listener: StreamListener, signal: AbortSignal): Promise<void> {
  let isLost = false;
  const events = client.events({
    signal,
    isPatient: true,
    onOpen: () => {
      isLost = false;
      listener.opened();
    },
    onBreak: (error) => {
      if (isTokenRefusal(error)) throw error;
      if (!isLost) listener.lost(downReason(error));
      isLost = true;
    },
  });
  await client.call(async () => {
    for await (const { event, id } of events) listener.event(event, id);
  });
}
