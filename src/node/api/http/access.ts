import type { Socket } from 'node:net';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { Clock } from '../../base/common/time/clock.js';
import { HttpProblem, tryAgainLater } from '../../base/common/http/http-problem.js';
import { isWrite, operationOf, type Operation } from '../../base/common/http/operation.js';
import { includesScope, type Scope } from '../../../common/scope.js';
import { clientOf } from '../../base/config/client-address.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { GuessLimit } from '../tokens/guess-limit.js';
import type { QuotasService } from '../tokens/quotas.service.js';
import { digestOf, type Holder, type Tokens } from '../tokens/tokens.js';

/**
 * Bytes charged to a token's quota for any write other than posting entries. Such writes are not free, because mined
 * blocks and history proofs also use disk space.
 */
const OTHER_WRITE_BYTES = 1_000;
/**
 * A correct token of this length is accepted even from an address that is guessing, which may be a shared proxy. A
 * shorter one is not, because its success would tell the guesser that it is correct.
 */
const UNGUESSABLE_CHARS = 32;
/** Never offer Basic here. A browser would ask for a password, and then send it with other sites' requests too. */
const CHALLENGE = 'Bearer realm="minichain"';

declare module 'fastify' {
  interface FastifyRequest {
    /** Set if the request needed a token. */
    holder?: Holder;
    /** Set on a public route if the caller may not read. The response must then reveal nothing about the node. */
    isOutsider?: boolean;
    /** Set on a node with tokens, for responses of which a part needs more than the route's scope. */
    refusalFor?: (scope: Scope) => HttpProblem | undefined;
  }
}

type ReadSetting = Pick<NodeConfig['http'], 'requireReadToken'>;

interface Credentials {
  readonly digest: string;
  readonly holder: Holder;
}

interface OpenRequest {
  readonly digest: string;
  readonly scope: Scope;
  readonly socket: Socket;
}

/** Returns the scope that a route needs on a node that has tokens, or undefined if the route needs no token. */
export function neededScope({ access }: Operation, { requireReadToken }: ReadSetting): Scope | undefined {
  return access === 'public' || (access === 'read' && !requireReadToken) ? undefined : access;
}

/** Checks each request's token against its route's scope, and ends the open requests of tokens that lose that scope. */
export class AccessGuard {
  readonly #guesses: GuessLimit;
  /** The limits on connections bound this set. */
  readonly #open = new Set<OpenRequest>();

  constructor(
    private readonly tokens: Tokens,
    private readonly settings: ReadSetting,
    clock: Clock,
  ) {
    this.#guesses = new GuessLimit(clock);
  }

  protect(instance: FastifyInstance): void {
    instance.addHook('onRequest', (request, reply, done) => done(this.#admit(request, reply)));
    this.tokens.onPoll = (): void => this.#endRevoked();
  }

  /** @returns the refusal, if any. */
  #admit(request: FastifyRequest, reply: FastifyReply): HttpProblem | undefined {
    request.refusalFor = (wanted): HttpProblem | undefined => this.#refusalFor(request, wanted);
    const operation = operationOf(request);
    if (operation === undefined) return undefined;
    const scope = neededScope(operation, this.settings);
    if (scope === undefined) {
      request.isOutsider = this.settings.requireReadToken && this.#identify(request, 'read') instanceof HttpProblem;
      return undefined;
    }
    const credentials = this.#identify(request, scope);
    if (credentials instanceof HttpProblem) return credentials;
    const { digest, holder } = credentials;
    request.holder = holder;
    if (!includesScope(holder.scope, scope)) return missingScope(holder, scope);
    const open = { digest, scope, socket: request.raw.socket };
    this.#open.add(open);
    reply.raw.once('close', () => this.#open.delete(open));
    return undefined;
  }

  #refusalFor(request: FastifyRequest, scope: Scope): HttpProblem | undefined {
    const credentials = this.#identify(request, scope);
    if (credentials instanceof HttpProblem) return credentials;
    return includesScope(credentials.holder.scope, scope) ? undefined : missingScope(credentials.holder, scope);
  }

  #identify({ headers, ip }: FastifyRequest, scope: Scope): Credentials | HttpProblem {
    const token = tokenIn(headers.authorization ?? '');
    if (token === undefined) {
      const detail = `this request needs a token with the scope "${scope}": send "Authorization: Bearer <token>"`;
      return new HttpProblem(401, 'unauthorized', detail, { 'WWW-Authenticate': CHALLENGE });
    }
    const digest = digestOf(token);
    const holder = this.tokens.find(digest);
    // This machine is not exempt, because a local proxy forwards everybody's guesses.
    const client = clientOf(ip) ?? 'local';
    const waitMs = this.#guesses.waitMsOf(client);
    if (holder !== undefined && (waitMs === 0 || token.length >= UNGUESSABLE_CHARS)) return { digest, holder };
    if (waitMs > 0) {
      const reason = 'this address has sent too many wrong tokens';
      return tryAgainLater(429, 'too-many-wrong-tokens', reason, Math.ceil(waitMs / 1000));
    }
    this.#guesses.noteWrong(client, digest);
    const { outage } = this.tokens;
    if (outage !== undefined) return outage;
    const detail = 'the token in the Authorization header is not valid on this node';
    return new HttpProblem(401, 'unauthorized', detail, { 'WWW-Authenticate': `${CHALLENGE}, error="invalid_token"` });
  }

  #endRevoked(): void {
    for (const open of this.#open) {
      const holder = this.tokens.find(open.digest);
      if (holder === undefined || !includesScope(holder.scope, open.scope)) open.socket.destroy();
      // The response to a pipelined request may never report that it has closed.
      if (open.socket.destroyed) this.#open.delete(open);
    }
  }
}

/** Charges a flat amount for each write whose route does not charge the size of its entries. */
export function chargeOtherWrites(instance: FastifyInstance, quotas: QuotasService): void {
  instance.addHook('preHandler', (request, _reply, done) => {
    const { holder } = request;
    const operation = operationOf(request);
    if (holder !== undefined && isWrite(operation) && operation?.body === undefined) {
      quotas.charge(holder, OTHER_WRITE_BYTES);
    }
    done();
  });
}

/** Returns a bearer token, or the password of Basic authentication. The user name is ignored. */
function tokenIn(authorization: string): string | undefined {
  const [, scheme, value] = /^(Bearer|Basic) +(\S+) *$/i.exec(authorization) ?? [];
  if (value === undefined || scheme?.toLowerCase() === 'bearer') return value;
  return /^[^:]*:(.+)$/s.exec(Buffer.from(value, 'base64').toString('latin1'))?.[1];
}

function missingScope(holder: Holder, scope: Scope): HttpProblem {
  const advice = holder.scope === 'private' ? ', which permits only /private/ingest and /private/v1/logs' : '';
  const detail = `this request needs a token with the scope "${scope}", but the token "${holder.name}" has the scope "${holder.scope}"${advice}`;
  const challenge = `${CHALLENGE}, error="insufficient_scope", scope="${scope}"`;
  return new HttpProblem(
    403,
    'missing-scope',
    detail,
    { 'WWW-Authenticate': challenge },
    { scope, tokenScope: holder.scope },
  );
}
