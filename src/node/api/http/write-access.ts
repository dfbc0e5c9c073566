import type { FastifyInstance } from 'fastify';
import { HttpProblem } from '../../base/common/http-problem.js';
import { operationOf } from '../../base/common/operation.js';
import type { QuotasService } from '../tokens/quotas.service.js';
import type { WriteTokens, Writer } from '../tokens/write-tokens.js';

/**
 * Bytes charged to a writer's quota for any write other than posting entries. Such writes are not free, because mined
 * blocks and history proofs also use disk space.
 */
const OTHER_WRITE_BYTES = 1_000;

declare module 'fastify' {
  interface FastifyRequest {
    /** Set for a write, if the node requires a token. */
    writer?: Writer;
  }
}

/** Rejects (401) writes that lack a valid `Authorization: Bearer <token>` header. */
export function requireWriteToken(instance: FastifyInstance, tokens: WriteTokens): void {
  instance.addHook('onRequest', (request, _reply, done) => {
    if (operationOf(request)?.effect !== 'write') return done();
    const given = /^Bearer +(\S+) *$/i.exec(request.headers.authorization ?? '')?.[1];
    const writer = given === undefined ? undefined : tokens.find(given);
    if (writer !== undefined) {
      request.writer = writer;
      return done();
    }
    const detail =
      given === undefined
        ? 'this node accepts writes only with its write token: send "Authorization: Bearer <token>"'
        : 'the write token in the Authorization header is not valid on this node';
    const challenge =
      given === undefined ? 'Bearer realm="minichain"' : 'Bearer realm="minichain", error="invalid_token"';
    done(new HttpProblem(401, 'unauthorized', detail, { 'WWW-Authenticate': challenge }));
  });
}

/** Charges a flat amount for each write except `POST /blocks`, which charges the size of its entries itself. */
export function chargeOtherWrites(instance: FastifyInstance, quotas: QuotasService): void {
  instance.addHook('preHandler', ({ writer, routeOptions }, _reply, done) => {
    if (writer !== undefined && routeOptions.url !== '/blocks') quotas.charge(writer, OTHER_WRITE_BYTES);
    done();
  });
}
