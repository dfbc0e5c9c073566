import { Inject, Injectable } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import type { Status } from '../../../client/answers.js';
import { Http, type Fetch } from '../../../client/http.js';
import { MinichainError } from '../../../client/minichain-error.js';
import { nodeFetch } from '../../../client/node-fetch.js';
import { isTrusted } from '../../../node/api/http/guards.js';
import { HttpProblem } from '../../../node/base/common/http-problem.js';
import { NODE_CONFIG } from '../../../node/base/common/injection-keys.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { PeersService } from '../../../node/core/peers/peers.service.js';
import type { ListedNode, MissedNode } from './lab-schemas.js';
import { unknownNode } from './plan-groups.js';

/** A paused node accepts connections, but never responds. */
const TIMEOUT_MS = 3_000;
/** Marks a request that a lab node has sent for its caller. Such a request is never forwarded again. */
const FORWARDED = 'minichain-forwarded';

/** The request on whose behalf this node contacts the others. */
export type Caller = Pick<FastifyRequest, 'headers'>;

export function isForwarded({ headers }: Caller): boolean {
  return headers[FORWARDED] !== undefined;
}

/**
 * Returns the headers for a request to another node. This node adds no rights of its own, and the other node judges a
 * foreign page itself. The origin of this node's own page is left out, because no other node can recognise it behind a
 * proxy or a forwarded port.
 */
export function headersFor({ headers }: Caller): Record<string, string> {
  const names = isTrusted(headers, []) ? ['authorization'] : ['authorization', 'origin', 'sec-fetch-site'];
  return { [FORWARDED]: '1', ...pickHeaders(headers, names) };
}

export function pickHeaders(headers: Caller['headers'], names: readonly string[]): Record<string, string> {
  return Object.fromEntries(names.flatMap((name) => (name in headers ? [[name, String(headers[name])]] : [])));
}

export function httpFor(caller: Caller, url: string, fetch: Fetch = nodeFetch): Http {
  return new Http(url, {
    timeoutMs: TIMEOUT_MS,
    fetch: (address, init) => fetch(address, { ...init, headers: { ...init.headers, ...headersFor(caller) } }),
  });
}

/** The nodes in `lab.nodes`. The setting has only addresses, so this class asks the nodes for their ids. */
@Injectable()
export class LabNodes {
  readonly #nodeId: string;
  #listed: readonly ListedNode[];

  constructor(
    @Inject(NODE_CONFIG) { lab, node }: NodeConfig,
    private readonly peers: PeersService,
  ) {
    this.#nodeId = node.nodeId;
    this.#listed = lab.nodes.map((url) => ({ url, nodeId: null, key: null, problem: 'not asked yet' }));
  }

  /** The result of the latest `find`. */
  get listed(): readonly ListedNode[] {
    return this.#listed;
  }

  /**
   * Asks all nodes who they are. A node that does not respond keeps its last known id.
   * @throws HttpProblem if the setting lists another lab, as in a second clone whose ports were changed elsewhere.
   */
  async find(caller: Caller): Promise<readonly ListedNode[]> {
    const found = await Promise.all(
      this.#listed.map(async (before) => {
        try {
          const { nodeId, key } = (await httpFor(caller, before.url).json<Status>('GET', '/status')).body;
          return { url: before.url, nodeId, key, problem: null };
        } catch (error) {
          return { ...before, problem: reasonOf(error) };
        }
      }),
    );
    const namesake = found.find(({ nodeId, key }) => nodeId === this.#nodeId && key !== this.peers.key);
    if (namesake === undefined) return (this.#listed = found);
    const detail = `another node named ${this.#nodeId} runs at ${namesake.url}: correct lab.nodes in the configuration`;
    throw new HttpProblem(409, 'other-lab', detail);
  }

  /** @throws HttpProblem 404 if no listed node is known to have this id. */
  async urlOf(nodeId: string, caller: Caller): Promise<string> {
    const hasId = (node: ListedNode): boolean => node.nodeId === nodeId;
    const node = this.#listed.find(hasId) ?? (await this.find(caller)).find(hasId);
    if (node !== undefined) return node.url;
    const silent = this.#listed.flatMap((other) => (other.nodeId === null ? [`; ${other.problem}`] : []));
    throw unknownNode(nodeId, [this.#nodeId, ...this.#listed.flatMap((other) => other.nodeId ?? [])], silent.join(''));
  }

  /** Posts a change to the other nodes that responded to `find`, and returns those that have not applied it. */
  async passOn(path: string, body: unknown, caller: Caller): Promise<MissedNode[]> {
    const others = this.#listed.filter(({ nodeId }) => nodeId !== this.#nodeId);
    const missed = others.map(async ({ url, nodeId, problem }) => {
      const reason =
        problem ??
        (await httpFor(caller, url)
          .json('POST', path, body)
          .then(() => null, reasonOf));
      return reason === null ? [] : [{ url, nodeId, reason }];
    });
    return (await Promise.all(missed)).flat();
  }
}

function reasonOf(error: unknown): string {
  if (error instanceof MinichainError) return error.detail;
  throw error;
}
