import type { FastifyRequest } from 'fastify';
import { Counter, type Registry } from 'prom-client';
import type { LogLimiter } from '../../base/common/logging/log-limiter.js';
import { isForShippers, operationOf } from '../../base/common/http/operation.js';
import { clientOf } from '../../base/config/client-address.js';
import type { ProblemFacts } from './problem.js';

/** A sender with a wrong URL reaches no route, as with /v1/logs/v1/logs. */
const NEARLY_FOR_SHIPPERS = /^[^?]*\/(?:ingest|v1\/logs)/;
/** These details quote the URL, which may contain a secret. */
const QUOTES_URL = 'invalid-request';

/** Reports each refused batch to the operator, because senders drop such batches without showing the response. */
export class RefusedBatches {
  readonly #count: Counter<'kind'>;

  constructor(
    private readonly log: LogLimiter,
    registry: Registry,
  ) {
    this.#count = new Counter({
      name: 'minichain_batches_refused_total',
      help: 'Refused requests of log senders: temporary (429 and 503, which most senders retry) or permanent.',
      labelNames: ['kind'],
      registers: [registry],
    });
    for (const kind of ['temporary', 'permanent']) this.#count.inc({ kind }, 0);
  }

  note(request: FastifyRequest, { status, code, detail }: Omit<ProblemFacts, 'instance'>): void {
    const { holder, ip, is404, method, url } = request;
    const isAstray = is404 && ['POST', 'PUT'].includes(method) && NEARLY_FOR_SHIPPERS.test(url);
    if (!isAstray && !isForShippers(operationOf(request))) return;
    const kind = status === 429 || status === 503 ? 'temporary' : 'permanent';
    this.#count.inc({ kind });
    const sender = holder === undefined ? ip : `the token "${holder.name}"`;
    const reason = isAstray || code === QUOTES_URL ? "check the sender's URL and method" : detail;
    // Senders behind one proxy share an address, so one of them must not use up the lines of the others.
    const line = {
      level: 'warn',
      kind: `${kind} refusals of batches`,
      host: holder === undefined ? clientOf(ip) : sender,
    } as const;
    this.log.write(
      line,
      { sender: holder?.name, ip, status, code },
      `Refused a batch from ${sender} with ${status} ${code}: ${reason}`,
    );
  }
}
