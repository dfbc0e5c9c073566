// A request to a paused node waits in its socket, while the caller gives up and reports that the node has missed it.
// Carried out when the node resumes, that request would override every change that was made in between. The caller has
// closed the connection by then, so a node makes a change only if the connection is still open. This needs no clock,
// and works with any client.
import type { IncomingMessage } from 'node:http';
import { setImmediate } from 'node:timers/promises';
import { Inject, Injectable } from '@nestjs/common';
import { HTTP_SERVER, type HttpServer } from '../../../node/api/http/http.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import { isWrite, operationOf } from '../../../node/base/common/http/operation.js';

/** Refuses abandoned requests to the lab's routes, before this node serves or forwards them. */
@Injectable()
export class AbandonedChanges {
  constructor(@Inject(HTTP_SERVER) { adapter }: HttpServer) {
    adapter.getInstance().addHook('onRequest', async (request) => {
      if (request.routeOptions.url?.startsWith('/lab/') && isWrite(operationOf(request)))
        await checkCallerWaits(request);
    });
  }
}

/**
 * A change that has waited for something calls this again, just before it takes effect.
 * @param request has no `raw` if the node itself makes the change.
 * @throws HttpProblem
 */
export async function checkCallerWaits({ raw }: { readonly raw?: IncomingMessage }): Promise<void> {
  if (raw === undefined) return;
  // Node.js reads the end of a connection one turn of the event loop after its data.
  await setImmediate();
  await setImmediate();
  if (raw.socket.readable) return;
  throw new HttpProblem(408, 'abandoned', 'the caller closed the connection before the change was made');
}
