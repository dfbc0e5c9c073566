import { afterAll, beforeAll, describe, expect, expectTypeOf, it } from 'vitest';
import type { z } from 'zod';
import {
  chainPageSchema,
  headerPageSchema,
  networkSchema,
  paceSchema,
  storedBlockSchema,
} from '../../src/node/core/chain/rest/chain-schemas.js';
import { forksSchema } from '../../src/node/core/chain/rest/fork-schemas.js';
import {
  historyProofSchema,
  pendingHistoryProofSchema,
} from '../../src/log/node/members/history-proofs/history-proof-schemas.js';
import { historyPageSchema } from '../../src/log/node/history/history-schemas.js';
import { classSchema } from '../../src/playground/class/in-node/class-schemas.js';
import { MinichainClient, type AnswerOf, type Route } from '../../src/client/client.js';
import type { BodyOf, QueryOf } from '../../src/client/routes.js';
import { authorsSchema } from '../../src/log/node/api/authors/authors-schemas.js';
import { activitySchema, walletSchema } from '../../src/node/api/coins/coin-schemas.js';
import { feedEventSchema } from '../../src/node/api/events/event-schemas.js';
import { cheatSchema } from '../../src/playground/cheats/in-node/cheat-schemas.js';
import { messagesSchema } from '../../src/playground/messages/in-node/message-schemas.js';
import { labSchema, listedNodesSchema } from '../../src/playground/lab/in-node/lab-schemas.js';
import {
  acknowledgementSchema,
  anyAcknowledgementSchema,
  authorPageSchema,
  mempoolPageSchema,
  transactionStatusSchema,
} from '../../src/node/core/mempool/rest/mempool-schemas.js';
import { membersSchema } from '../../src/log/node/members/members-schemas.js';
import { entrySafetySchema, minedBlocksSchema } from '../../src/node/core/miner/rest/miner-schemas.js';
import { toOpenApiSchema } from '../../src/node/api/http/openapi.js';
import { healthSchema, statusSchema } from '../../src/node/api/ops/status-schemas.js';
import {
  bansSchema,
  liftedBansSchema,
  linkSchema,
  peersSchema,
  syncSchema,
} from '../../src/node/core/peers/rest/peers-schemas.js';
import { anchorSchema, anchorsSchema } from '../../src/log/node/work-proofs/anchors/anchor-schemas.js';
import { jsonProofSchema } from '../../src/node/work-proofs/proof-schemas.js';
import { witnessesSchema } from '../../src/log/node/work-proofs/witness/witness-schemas.js';
import { startRestApp, type Answer, type RestApp } from '../support/rest-app.js';

/** The response schema of each client route. A type assertion below checks these against the client's types. */
const RESPONSES = {
  'GET /status': statusSchema,
  'GET /health/live': healthSchema,
  'GET /health/members': healthSchema,
  'GET /health/ready': healthSchema,
  'GET /network': networkSchema,
  'GET /chain': chainPageSchema,
  'GET /chain/pace': paceSchema,
  'GET /headers': headerPageSchema,
  'GET /forks': forksSchema,
  'GET /blocks/:id': storedBlockSchema,
  'POST /blocks': anyAcknowledgementSchema,
  'GET /transactions': authorPageSchema,
  'GET /transactions/:id': transactionStatusSchema,
  'GET /transactions/:id/proof': jsonProofSchema,
  'GET /transactions/:id/safety': entrySafetySchema,
  'POST /payments': acknowledgementSchema,
  'GET /wallets/:key': walletSchema,
  'GET /wallets/:key/activity': activitySchema,
  'GET /history': historyPageSchema,
  'GET /authors': authorsSchema,
  'GET /anchors': anchorsSchema,
  'POST /anchors': anchorSchema,
  'GET /witnesses': witnessesSchema,
  'GET /members': membersSchema,
  'POST /history/proofs': historyProofSchema.or(pendingHistoryProofSchema),
  'GET /history/proofs/:id': historyProofSchema.or(pendingHistoryProofSchema),
  'GET /mempool': mempoolPageSchema,
  'POST /mine': minedBlocksSchema,
  'GET /peers': peersSchema,
  'POST /peers/:id/disconnect': linkSchema,
  'POST /peers/:id/connect': linkSchema,
  'GET /peers/bans': bansSchema,
  'DELETE /peers/bans/:subject': liftedBansSchema,
  'GET /sync': syncSchema,
  'POST /sync': syncSchema,
  'GET /lab': labSchema,
  'GET /lab/nodes': listedNodesSchema,
  'GET /lab/messages': messagesSchema,
  'POST /lab/cheat': cheatSchema,
  'POST /lab/check': labSchema,
  'POST /lab/partition': labSchema,
  'POST /lab/links/:id': labSchema,
  'DELETE /lab/links/:id': labSchema,
  'POST /lab/mining': labSchema,
  'POST /lab/limit': labSchema,
  'POST /lab/leave': labSchema,
  'POST /lab/nodes/:id/remove': labSchema,
  'POST /lab/shares': labSchema,
  'POST /lab/leases/:id': labSchema,
  'POST /lab/leases/:id/own': labSchema,
  'POST /lab/leases/:id/end': labSchema,
  'POST /lab/new-chain': labSchema,
  'POST /lab/chains/:name': labSchema,
  'POST /lab/nodes/:id/:verb': labSchema,
  'POST /lab/shape': labSchema,
  'POST /lab/add': labSchema,
  'POST /lab/heal': labSchema,
  'POST /lab/reset': labSchema,
  'GET /class': classSchema,
  'POST /class/settings': classSchema,
  'POST /class/guests/:number': classSchema,
  'POST /class/end': classSchema,
} as const satisfies Record<Route, z.ZodType>;

/** The query parameters of each route that has any. */
const QUERIES = {
  'POST /blocks': ['wait', 'timeoutMs'],
  'GET /transactions/:id': ['wait', 'timeoutMs'],
  'POST /payments': ['wait', 'timeoutMs'],
  'GET /wallets/:key': ['limit', 'cursor'],
  'GET /wallets/:key/activity': ['limit', 'cursor', 'proofs'],
  'GET /blocks/:id': ['limit'],
  'GET /chain': ['from', 'limit'],
  'GET /chain/pace': ['blocks'],
  'GET /lab/messages': ['after', 'about', 'kind', 'peer', 'routine', 'notify', 'limit', 'entryLimit'],
  'GET /headers': ['from', 'limit'],
  'GET /forks': ['from', 'to', 'limit', 'runs'],
  'GET /transactions': ['author', 'from', 'limit'],
  'GET /transactions/:id/proof': ['headers', 'signers', 'block'],
  'GET /history': ['key', 'author', 'since', 'until', 'after', 'order', 'limit'],
  'GET /witnesses': ['author', 'from'],
  'POST /history/proofs': ['timeoutMs', 'part'],
  'GET /history/proofs/:id': ['timeoutMs'],
  'GET /mempool': ['offset', 'limit', 'author', 'order', 'prefix', 'search'],
} as const;

/** The fields of each request body. */
const BODIES = {
  'POST /blocks': ['data', 'timestamp', 'salt', 'signature'],
  'POST /payments': ['payment'],
  'POST /history/proofs': ['key', 'authors', 'since', 'until'],
  'POST /mine': ['blocks', 'waitMs', 'requestId', 'to'],
  'POST /lab/partition': ['groups', 'seconds', 'lease'],
  'POST /lab/links/:id': ['cut', 'delayMs', 'jitterMs', 'seconds', 'lease'],
  'POST /lab/cheat': ['kind', 'block', 'to'],
  'POST /lab/mining': ['mode', 'hashRate', 'maxPayments', 'nodes', 'all', 'lease'],
  'POST /lab/limit': ['max', 'fromHeight', 'breakAway', 'nodes', 'all', 'lease'],
  'POST /lab/shares': ['shares', 'seconds', 'lease'],
  'POST /lab/shape': ['name', 'delayMs', 'lease'],
  'POST /lab/add': ['count', 'via'],
  'POST /lab/nodes/:id/remove': ['force'],
  'POST /lab/new-chain': [
    'difficulty',
    'retargetInterval',
    'targetSpacingSeconds',
    'coins',
    'rewardCents',
    'halvingInterval',
    'maturity',
    'outbound',
    'forLesson',
    'lessonName',
  ],
  'POST /lab/nodes/:id/:verb': ['seconds', 'lease'],
  'POST /class/settings': ['mode', 'approvesNames', 'isOpen'],
  'POST /class/guests/:number': ['state'],
  'POST /class/end': ['chain'],
} as const;

/** The body fields that `ask` does not support. */
const OTHER_BODIES = {
  'POST /lab/pardon': ['outsider'],
  'POST /lab/heal': ['lease'],
  'POST /lab/reset': ['lease'],
  'DELETE /lab/links/:id': ['lease'],
} as const;

/** Query parameters that only dedicated client methods set. */
const METHOD_PARAMETERS: Record<string, readonly string[]> = {
  'GET /blocks/:id': ['format'],
  'GET /transactions/:id': ['format'],
  'GET /transactions/:id/proof': ['format', 'stamped', 'anchor'],
  'GET /events': ['lastEventId'],
  'GET /lab/standing': ['key', 'block'],
};

/** Routes that `ask` does not support, each with the reason. */
const LEFT_OUT = {
  'GET /events': 'read by the events method',
  'GET /lab/standing': 'for the node that cheats',
  'POST /lab/pardon': 'for the node that cheats',
  'GET /lab/events': 'a stream for the page',
  'GET /metrics': 'text for Prometheus',
  'GET /log/checkpoint': 'text for monitors',
  'GET /members/export': 'text, read by the memberExport method',
  'GET /class/qr.svg': 'an image for the page',
};

type Named<T> = { [R in keyof T]: T[R] extends readonly (infer Name)[] ? Name : never };
type Frozen<T> = T extends readonly (infer Item)[]
  ? readonly Frozen<Item>[]
  : T extends object
    ? { readonly [K in keyof T]: Frozen<T[K]> }
    : T;
type WithQuery = { [R in Route]: keyof QueryOf<R> extends never ? never : R }[Route];
type WithBody = { [R in Route]: BodyOf<R> extends undefined ? never : R }[Route];

interface Operation {
  readonly parameters: readonly { readonly name: string; readonly in: string }[];
  readonly requestBody?: { readonly content: Record<string, { readonly schema: object }> };
  readonly responses: Record<string, { readonly content: Record<string, { readonly schema: object }> }>;
}

let rest: RestApp;
let document: Answer['json'];
let operations: Map<string, Operation>;

beforeAll(async () => {
  rest = await startRestApp({ MINICHAIN_LAB_ENABLED: 'true', MINICHAIN_CLASS_PORT: '0' });
  ({ json: document } = await rest.get('/docs-json'));
  operations = new Map(
    Object.entries<Record<string, Operation>>(document.paths).flatMap(([path, item]) =>
      Object.entries(item).map(([method, operation]): [string, Operation] => [
        `${method.toUpperCase()} ${path.replace(/\{(\w+)\}/g, ':$1')}`,
        operation,
      ]),
    ),
  );
  // These routes are for programs that cannot use the client.
  for (const route of operations.keys()) if (/ingest|v1\/logs/.test(route)) operations.delete(route);
});

afterAll(() => rest.close());

/** Returns the schema with all references inlined. `const` becomes a one-value `enum`, which is how Nest writes it. */
function inlineRefs(schema: unknown, components: Record<string, unknown>): unknown {
  if (Array.isArray(schema)) return schema.map((item) => inlineRefs(item, components));
  if (typeof schema !== 'object' || schema === null) return schema;
  if ('$ref' in schema) return inlineRefs(components[String(schema.$ref).replace(/^.*\//, '')], components);
  const { id: _, ...fields } = schema as Record<string, unknown>;
  return Object.fromEntries(
    Object.entries(fields).map(([key, value]) =>
      key === 'const' ? ['enum', [value]] : [key, inlineRefs(value, components)],
    ),
  );
}

function schemaOf(content: Record<string, { readonly schema: object }>): unknown {
  return inlineRefs(content['application/json']!.schema, document.components.schemas);
}

describe("the client's routes", () => {
  it('match the OpenAPI document, apart from the listed exceptions', () => {
    expect([...Object.keys(RESPONSES), ...Object.keys(LEFT_OUT)].sort()).toEqual([...operations.keys()].sort());
  });

  it('take the documented query parameters', () => {
    expectTypeOf<Named<typeof QUERIES>>().toEqualTypeOf<{ readonly [R in WithQuery]: keyof QueryOf<R> }>();
    for (const [route, { parameters }] of operations) {
      const named = parameters.filter((parameter) => parameter.in === 'query').map(({ name }) => name);
      const own = [
        ...((QUERIES as Record<string, readonly string[]>)[route] ?? []),
        ...(METHOD_PARAMETERS[route] ?? []),
      ];
      expect([route, named.sort()]).toEqual([route, own.sort()]);
    }
  });

  it('take the documented body fields', () => {
    type FieldsOf<T> = T extends unknown ? keyof T : never;
    expectTypeOf<Named<typeof BODIES>>().toEqualTypeOf<{
      readonly [R in WithBody]: FieldsOf<NonNullable<BodyOf<R>>>;
    }>();
    for (const [route, { requestBody }] of operations) {
      const { properties = {} } = (requestBody ? schemaOf(requestBody.content) : {}) as { properties?: object };
      const own = ({ ...BODIES, ...OTHER_BODIES } as Record<string, readonly string[]>)[route] ?? [];
      expect([route, Object.keys(properties).sort()]).toEqual([route, [...own].sort()]);
    }
  });

  it('return the documented responses, field by field', () => {
    type Answers = { readonly [R in Route]: Frozen<AnswerOf<R>> };
    expectTypeOf<{
      readonly [R in Route]: Frozen<z.infer<(typeof RESPONSES)[R]>>;
    }>().toEqualTypeOf<Answers>();
    for (const [route, answer] of Object.entries<z.ZodType>(RESPONSES)) {
      const { responses } = operations.get(route)!;
      const [success = ''] = Object.keys(responses);
      // These routes have a separate schema for status 202.
      const first = route.includes(' /history/proofs') ? historyProofSchema : answer;
      const { schema, components } = toOpenApiSchema(first, 'output');
      expect([route, schemaOf(responses[success]!.content)]).toEqual([route, inlineRefs(schema, components)]);
    }
  });

  it('deliver the documented events', () => {
    const { schema, components } = toOpenApiSchema(feedEventSchema, 'output');
    const { content } = operations.get('GET /events')!.responses['200']!;
    expect(inlineRefs(Object.values(content)[0]!.schema, document.components.schemas)).toEqual(
      inlineRefs(schema, components),
    );
  });
});

type Method = Exclude<keyof MinichainClient, 'url' | 'ask'>;

const ID = 'ab'.repeat(32);

function giveUp(): never {
  throw new Error('once is enough');
}

/** A call of each method, with every argument that affects the request. */
const CALLS: { readonly [M in Method]: (client: MinichainClient) => unknown } = {
  status: (client) => client.status(),
  network: (client) => client.network(),
  chain: (client) => client.chain({ from: 0, limit: 1 }),
  pace: (client) => client.pace({ blocks: 1 }),
  headers: (client) => client.headers({ from: 0, limit: 1 }),
  allHeaders: (client) => client.allHeaders(),
  headerFile: (client) => client.headerFile(),
  forks: (client) => client.forks({ from: 0, to: 1, limit: 1, runs: false }),
  block: (client) => client.block(ID),
  blockBytes: (client) => client.blockBytes(12),
  transaction: (client) => client.transaction(ID),
  transactionBytes: (client) => client.transactionBytes(ID),
  signature: (client) => client.signature(ID),
  safety: (client) => client.safety(ID),
  entriesBy: (client) => client.entriesBy({ author: 'SHA256:+/', from: 1, limit: 1 }),
  anchors: (client) => client.anchors(),
  anchor: (client) => client.anchor(),
  witnesses: (client) => client.witnesses({ author: 'SHA256:+/', from: 'SHA256:+/' }),
  members: (client) => client.members(),
  authors: (client) => client.authors(),
  memberExport: (client) => client.memberExport(),
  mempool: (client) =>
    client.mempool({ offset: 0, limit: 1, author: 'SHA256:+/', order: 'arrival', prefix: 'ab', search: 'a b' }),
  peers: (client) => client.peers(),
  disconnectPeer: (client) => client.disconnectPeer('node-2'),
  connectPeer: (client) => client.connectPeer('node-2'),
  bans: (client) => client.bans(),
  liftBan: (client) => client.liftBan('host:127.0.0.2'),
  sync: (client) => client.sync(),
  mine: (client) => client.mine(2, { to: 'alice' }),
  submit: (client) => client.submit('x', { final: true }),
  submitAll: (client) => client.submitAll(['x']),
  balance: (client) => client.balance('alice', { limit: 1, cursor: 'c' }),
  activity: (client) => client.activity('alice', { limit: 1, cursor: 'c', proofs: true }),
  pay: (client) => client.pay({ from: 'alice', to: 'bob', amountCents: 1 }),
  preparePayment: (client) => client.preparePayment({ from: 'alice', to: 'bob', amountCents: 1 }),
  postPayment: (client) => client.postPayment({ id: ID, body: { payment: '04' } }),
  waitFor: (client) => client.waitFor(ID, { timeoutMs: 0 }),
  events: (client) => client.events({ lastEventId: 'a-1', onBreak: giveUp }).next(),
  follow: (client) => client.follow({ onRetry: giveUp }).next(),
  history: (client) =>
    client.history({ key: 'k', authors: ['SHA256:+/'], since: 0, until: 1 }, { after: 'c', pageSize: 1 }).next(),
  proveHistory: (client) => client.proveHistory({ key: 'k' }),
  proveHistoryInParts: (client) => client.proveHistoryInParts({ key: 'k' }).next(),
  receipt: (client) => client.receipt(ID),
  proof: (client) => client.proof(ID, { headers: 'signed', signers: 'SHA256:+/', block: ID }),
  proofParts: (client) =>
    client.proofParts(ID, { headers: 'signed', signers: 'SHA256:+/', block: ID })[Symbol.asyncIterator]().next(),
  tlogProof: (client) => client.tlogProof(ID),
  otsProof: (client) => client.otsProof(ID, { stamped: 'file', anchor: 'bitcoin', block: ID }),
  merkleBlock: (client) => client.merkleBlock(ID, { block: ID }),
};

/** Routes that no method requests, each with the reason. */
const WITHOUT_METHOD: Record<string, string> = {
  'GET /metrics': 'text for Prometheus',
  'GET /health/live': 'for orchestrators; available through ask',
  'GET /health/members': 'for orchestrators; available through ask',
  'GET /health/ready': 'for orchestrators; available through ask',
  'GET /log/checkpoint': 'text for monitors',
  'GET /history/proofs/:id': 'proveHistory requests it only after a 202',
  'POST /sync': 'same as GET /sync',
};

describe("the client's methods", () => {
  /** Returns the requests that a call sends, in the form "GET /blocks/:id?format". */
  async function requestsOf(call: (client: MinichainClient) => unknown): Promise<string[]> {
    const seen: string[] = [];
    const client = new MinichainClient('http://node', {
      fetch: async (url, { method }) => {
        const { pathname, searchParams } = new URL(url);
        const route = [...operations.keys()].find((candidate) =>
          new RegExp(`^${candidate.replace(/:\w+/g, '[^/]+')}$`).test(`${method} ${pathname}`),
        );
        seen.push(`${route}?${[...searchParams.keys()].join('&')}`);
        return new Response('{}');
      },
    });
    // The call may fail on the empty response. Only its requests matter here.
    await Promise.resolve(call(client)).catch(() => undefined);
    return seen;
  }

  it('request exactly the documented routes and parameters, apart from the listed exceptions', async () => {
    const requested = new Map<string, Set<string>>();
    for (const call of Object.values(CALLS)) {
      const requests = await requestsOf(call);
      expect(requests).not.toEqual([]);
      for (const request of requests) {
        const [route, parameters] = request.split('?') as [string, string];
        const names = requested.get(route) ?? new Set();
        for (const name of parameters.split('&').filter(Boolean)) names.add(name);
        requested.set(route, names);
      }
    }
    // Lab and class routes need no methods: most nodes do not serve them, and `ask` reaches them.
    const wanted = [...operations.keys()].filter(
      (route) => !/ \/(lab|class)\b/.test(route) && !(route in WITHOUT_METHOD),
    );
    expect([...requested.keys()].sort()).toEqual(wanted.sort());
    // `history` follows the log forwards, so reading backwards also takes `ask`.
    requested.get('GET /history')!.add('order');
    // `block` returns whole blocks, so reading only the first transactions takes `ask`.
    requested.get('GET /blocks/:id')!.add('limit');
    // `proveHistoryInParts` names a part only after a 422.
    requested.get('POST /history/proofs')!.add('part');
    // `waitFor` waits for a payment, so waiting in the post itself takes `ask`.
    requested.get('POST /payments')!.add('wait').add('timeoutMs');
    for (const [route, names] of requested) {
      const known = operations.get(route)!.parameters.filter((parameter) => parameter.in === 'query');
      expect([route, [...names].sort()]).toEqual([route, known.map(({ name }) => name).sort()]);
    }
  });
});
