import { dirname } from 'node:path';
import { Inject, Injectable } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { EARLIER_CHAIN_HEADER, LESSON_HEADER } from '../../../common/lesson-headers.js';
import { HTTP_SERVER, type HttpServer } from '../../../node/api/http/http.js';
import { operationOf } from '../../../node/base/common/http/operation.js';
import { NODE_CONFIG } from '../../../node/base/common/injection-keys.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { keepLessonChain } from '../chain-folder.js';
import { ClusterPort } from './cluster-port.js';
import { LabNetwork } from './lab-network.js';

/**
 * A chain belongs to the user who has written to it. The next lesson deletes a lesson's chain, so the node makes that chain the
 * user's before it carries out a write that the lesson has not marked as its own.
 */
@Injectable()
export class ChainOwner {
  #hasKeptAlone = false;

  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    @Inject(HTTP_SERVER) { adapter }: HttpServer,
    @Inject(ClusterPort) private readonly cluster: ClusterPort | undefined,
    private readonly network: LabNetwork,
  ) {
    adapter.getInstance().addHook('preHandler', async (request, reply) => {
      if (LESSON_HEADER in request.headers || !storesForCaller(request)) return;
      const earlier = await this.#giveToUser();
      if (earlier !== undefined) void reply.header(EARLIER_CHAIN_HEADER, earlier);
    });
  }

  /**
   * @returns the value of EARLIER_CHAIN_HEADER, until the user has chosen a chain.
   * @throws HttpProblem, or an error of the file system, if the chain is still the lesson's.
   */
  async #giveToUser(): Promise<string | undefined> {
    const { network, node } = this.config;
    const own = this.cluster?.state?.chains.find(({ name }) => name === network.name);
    if (own === undefined) {
      // Compose's lab is down, and will read the folder again when it starts.
      this.#hasKeptAlone ||= keepLessonChain(dirname(node.dataDir));
      return this.#hasKeptAlone ? '' : undefined;
    }
    if (own.lesson !== undefined) await this.network.request({ kind: 'keep-chain', name: own.name });
    return own.isFirst ? undefined : this.cluster?.state?.chains.find(({ wasLast }) => wasLast)?.name;
  }
}

/** Reports whether the request stores an entry, a payment, or a reward for a wallet of the caller's choice. */
function storesForCaller(request: FastifyRequest): boolean {
  const access = operationOf(request)?.access;
  if (access === 'write' || access === 'private') return true;
  return access === 'admin' && request.routeOptions.url === '/mine' && Object.hasOwn(request.body ?? {}, 'to');
}
