import type { FastifyInstance } from 'fastify';
import { HttpProblem } from '../../base/common/http/http-problem.js';
import { isWrite, operationOf } from '../../base/common/http/operation.js';
import { GENESIS_HEADER } from '../../../common/genesis-header.js';

/**
 * Rejects (412) a write that names another chain than this node's. The node at an address can restart on another chain
 * between a caller's last read and its write. GET /status carries the same header, to show that the node checks it.
 */
export function refuseOtherChains(instance: FastifyInstance, genesis: string): void {
  // A request that the lab forwards never reaches this stage, so only the node that would carry it out decides.
  instance.addHook('preValidation', (request, reply, done) => {
    if (request.url === '/status') void reply.header(GENESIS_HEADER, genesis);
    const named = request.headers[GENESIS_HEADER];
    if (named === undefined || !isWrite(operationOf(request)) || String(named).toLowerCase() === genesis) return done();
    const detail = `the header ${GENESIS_HEADER} names another chain than this node's, whose genesis is ${genesis}; nothing was changed`;
    done(new HttpProblem(412, 'other-chain', detail, {}, { genesis }));
  });
}
