import { Inject, Injectable } from '@nestjs/common';
import { GENESIS_HEADER } from '../../../common/genesis-header.js';
import { HTTP_SERVER, type HttpServer } from '../../../node/api/http/http.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import { NODE_CONFIG } from '../../../node/base/common/injection-keys.js';
import { isWrite, operationOf } from '../../../node/base/common/http/operation.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { ClusterPort } from './cluster-port.js';

/**
 * Refuses (409) a write that names its chain while the cluster is about to take this node off it. The node stops before
 * other pages can learn of the change, so their forms are still enabled.
 */
@Injectable()
export class LeavingChain {
  constructor(
    @Inject(NODE_CONFIG) { network }: NodeConfig,
    @Inject(HTTP_SERVER) { adapter }: HttpServer,
    @Inject(ClusterPort) cluster: ClusterPort | undefined,
  ) {
    adapter.getInstance().addHook('preValidation', (request, _reply, done) => {
      if (!(GENESIS_HEADER in request.headers) || !isWrite(operationOf(request))) return done();
      const next = cluster?.state?.chains.find(({ isStarting }) => isStarting);
      if (next === undefined || next.name === network.name) return done();
      done(
        new HttpProblem(
          409,
          'chain-changing',
          `the nodes are switching to the chain ${next.name}; nothing was changed`,
        ),
      );
    });
  }
}
