import { EventEmitter } from 'node:events';
import { Inject, Injectable } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import type { Status } from '../../../client/answers.js';
import { Http, type Fetch } from '../../../client/http/http.js';
import { ABSENT_MS, whyAbsent } from '../../../client/lab/lab-absence.js';
import { relayUrl } from '../../../client/lab/lab-calls.js';
import { MinichainError } from '../../../client/minichain-error.js';
import { nodeFetch } from '../../../client/http/node-fetch.js';
import { GENESIS_HEADER } from '../../../common/genesis-header.js';
import { isTrusted } from '../../../node/api/http/guards.js';
import type { Clock } from '../../../node/base/common/time/clock.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import { CLOCK, NODE_CONFIG } from '../../../node/base/common/injection-keys.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { PeersService } from '../../../node/core/peers/peers.service.js';
import type { ClusterNode } from './cluster-port.js';
import type { ListedNode, MissedNode } from './lab-schemas.js';
import { unknownNode } from './plan-groups.js';

/** For a node that has just responded. It may have to look for absent nodes itself before it makes a change. */
const TIMEOUT_MS = 5_000;
/**
 * One command may cause several searches, on several nodes. Only the first waits long for a silent node. For
 * `RECENT_MS` after that, the node gets just enough time to show that it is back.
 */
const SECOND_TRY_MS = 400;
const RECENT_MS = 5_000;
/** Lists the addresses that were silent when the sender of a change looked for the nodes. */
const SILENT = 'minichain-silent';
/** Marks a request that a lab node has sent for its caller. Such a request is never forwarded again. */
const FORWARDED = 'minichain-forwarded';

/** The request on whose behalf this node contacts the others. */
export type Caller = Pick<FastifyRequest, 'headers'> & Partial<Pick<FastifyRequest, 'raw'>>;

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
  return { [FORWARDED]: '1', ...pickHeaders(headers, [...names, GENESIS_HEADER]) };
}

export function pickHeaders(headers: Caller['headers'], names: readonly string[]): Record<string, string> {
  return Object.fromEntries(names.flatMap((name) => (name in headers ? [[name, String(headers[name])]] : [])));
}

export function httpFor(caller: Caller, url: string, fetch: Fetch = nodeFetch): Http {
  return new Http(url, {
    timeoutMs: TIMEOUT_MS,
    // A kept connection can be lost while it is idle, and a change must not be sent twice to find that out.
    fetch: (address, init) =>
      fetch(address, { ...init, headers: { ...init.headers, ...headersFor(caller), connection: 'close' } }),
  });
}

/** The refusal of a change that depends on a node which this one has failed to read. */
export function notAsked(nodeId: string, error: MinichainError): HttpProblem {
  return new HttpProblem(
    409,
    'node-not-asked',
    `nothing was changed, because ${nodeId} could not be asked: ${whyAbsent(error)}`,
  );
}

/**
 * The nodes in `lab.nodes`, and those that the cluster has added. The setting has only addresses, so this class asks
 * the nodes for their ids.
 */
@Injectable()
export class LabNodes {
  readonly events = new EventEmitter<{ added: [url: string] }>();
  readonly #nodeId: string;
  readonly #lab: NodeConfig['lab'];
  #listed: readonly ListedNode[];
  /** When a search last waited in vain, by address. `#listed` bounds it. */
  readonly #silentAtMs = new Map<string, number>();
  #isLearning = false;
  #added: readonly ClusterNode[] = [];

  constructor(
    @Inject(NODE_CONFIG) { lab, node }: NodeConfig,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly peers: PeersService,
  ) {
    this.#nodeId = node.nodeId;
    this.#lab = lab;
    this.#listed = lab.nodes.map((url) => ({ url, nodeId: null, key: null, problem: 'not asked yet' }));
  }

  /** The result of the latest `find`. */
  get listed(): readonly ListedNode[] {
    return this.#listed;
  }

  /**
   * Lists the nodes that the cluster has added. This node forwards requests to them, but their pages gain no rights
   * here.
   */
  setAdded(nodes: readonly ClusterNode[]): void {
    const gone = this.#added.filter(({ url }) => !nodes.some((node) => node.url === url));
    this.#listed = this.#listed.filter(({ url }) => !gone.some((node) => node.url === url));
    this.#added = nodes.filter(({ isAdded }) => isAdded);
    for (const { url, nodeId } of this.#added) {
      if (this.#listed.some((node) => node.url === url)) continue;
      this.#listed = [...this.#listed, { url, nodeId, key: null, problem: 'not asked yet' }];
      this.events.emit('added', url);
    }
  }

  /** Returns the address by which the user knows a node. Under Compose, `url` works only among the containers. */
  publicUrlOf(url: string): string {
    const { nodes, publicUrls } = this.#lab;
    const [relay] = publicUrls;
    const added = this.#added.find((node) => node.url === url);
    if (added !== undefined && relay !== undefined) return relayUrl(relay, added.nodeId);
    return publicUrls[nodes.indexOf(url)] ?? url;
  }

  /**
   * Call this before sending a caller's token to `url`. Nobody has set an added node's port aside, so another program
   * may take it while the node is down.
   * @throws HttpProblem 502 if an added node has ended there, or has been removed.
   */
  checkNotVacated(url: string): void {
    const problem = this.#whyVacated(url);
    if (problem !== undefined) throw new HttpProblem(502, 'node-unreachable', problem);
  }

  /**
   * Asks all nodes who they are. A node that does not respond keeps its last known id.
   * @throws HttpProblem if the setting lists another lab, as in a second clone whose ports were changed elsewhere.
   */
  async find(caller: Caller): Promise<readonly ListedNode[]> {
    const found = await Promise.all(this.#listed.map((before) => this.#ask(before, caller)));
    const namesake = found.find((node) => this.#isNamesake(node));
    if (namesake === undefined) {
      // Nodes may have been added or forgotten during the search.
      this.#listed = this.#listed.map((node) => found.find(({ url }) => url === node.url) ?? node);
      return this.#listed;
    }
    const detail = `another node named ${this.#nodeId} runs at ${this.publicUrlOf(namesake.url)}: correct lab.nodes in the configuration`;
    throw new HttpProblem(409, 'other-lab', detail);
  }

  /** Asks the nodes that have never responded for their ids, so that they can be named once they are absent. */
  async learnIds(): Promise<void> {
    if (this.#isLearning) return;
    this.#isLearning = true;
    const unknown = this.#listed.filter(({ nodeId }) => nodeId === null);
    await Promise.all(
      unknown.map(async ({ url }) => {
        const found = await identify(url, { headers: {} }, ABSENT_MS).catch(() => undefined);
        if (found === undefined || this.#isNamesake(found)) return;
        this.#listed = this.#listed.map((node) => (node.url === url && node.nodeId === null ? found : node));
      }),
    );
    this.#isLearning = false;
  }

  /** @throws HttpProblem 404 if no listed node is known to have this id. */
  async urlOf(nodeId: string, caller: Caller): Promise<string> {
    const hasId = (node: ListedNode): boolean => node.nodeId === nodeId;
    const node = this.#listed.find(hasId) ?? (await this.find(caller)).find(hasId);
    if (node !== undefined) return node.url;
    const silent = this.#listed.flatMap((other) => (other.nodeId === null ? [`; ${other.problem}`] : []));
    throw unknownNode(nodeId, [this.#nodeId, ...this.#listed.flatMap((other) => other.nodeId ?? [])], silent.join(''));
  }

  /**
   * Posts a change to the other nodes, and returns those that have not applied it.
   * @param found the result of `find`. A node that has not responded gets nothing, because a paused one would apply the
   * change whenever it resumes.
   */
  async passOn(found: readonly ListedNode[], path: string, body: unknown, caller: Caller): Promise<MissedNode[]> {
    const silent = found.flatMap(({ url, problem }) => (problem === null ? [] : encodeURI(url))).join(' ');
    const withSilent: Fetch = (address, init) =>
      nodeFetch(address, { ...init, headers: { ...init.headers, [SILENT]: silent } });
    const others = found.filter(({ nodeId }) => nodeId !== this.#nodeId);
    const missed = others.map(async ({ url, nodeId, problem }) => {
      const reason =
        problem ??
        (await httpFor(caller, url, withSilent)
          .json('POST', path, body)
          .then(
            () => null,
            (error: unknown) => this.#withPublicUrl(reasonOf(error), url),
          ));
      return reason === null ? [] : [{ url, nodeId, reason }];
    });
    return (await Promise.all(missed)).flat();
  }

  async #ask(before: ListedNode, caller: Caller): Promise<ListedNode> {
    const { url } = before;
    const problem = this.#whyVacated(url);
    if (problem !== undefined) return { ...before, problem };
    const wasSilent =
      this.clock.monotonicMs() - (this.#silentAtMs.get(url) ?? -Infinity) < RECENT_MS ||
      String(caller.headers[SILENT]).split(' ').includes(encodeURI(url));
    try {
      const found = await identify(url, caller, wasSilent ? SECOND_TRY_MS : ABSENT_MS);
      this.#silentAtMs.delete(url);
      return found;
    } catch (error) {
      if (!(error instanceof MinichainError)) throw error;
      if (error.code !== 'timeout') return { ...before, problem: this.#withPublicUrl(error.detail, url) };
      if (!wasSilent) this.#silentAtMs.set(url, this.clock.monotonicMs());
      return { ...before, problem: `the node at ${this.publicUrlOf(url)} does not respond` };
    }
  }

  #withPublicUrl(text: string, url: string): string {
    return text.replaceAll(url, () => this.publicUrlOf(url));
  }

  #whyVacated(url: string): string | undefined {
    if (!this.#listed.some((node) => node.url === url)) return `the node at ${url} has left the lab`;
    const node = this.#added.find((added) => added.url === url);
    return node?.state === 'ended'
      ? `${node.nodeId} is not reachable at ${this.publicUrlOf(url)} (it has ended)`
      : undefined;
  }

  #isNamesake({ nodeId, key }: ListedNode): boolean {
    return nodeId === this.#nodeId && key !== this.peers.key;
  }
}

/** @throws MinichainError */
async function identify(url: string, caller: Caller, timeoutMs: number): Promise<ListedNode> {
  const { body } = await httpFor(caller, url).json<Partial<Status> | null>('GET', '/status', undefined, { timeoutMs });
  if (typeof body?.nodeId === 'string') return { url, nodeId: body.nodeId, key: body.key ?? null, problem: null };
  throw new MinichainError({ code: 'not-a-node', detail: `the server at ${url} is not a minichain node` });
}

function reasonOf(error: unknown): string {
  if (error instanceof MinichainError) return whyAbsent(error);
  throw error;
}
