import { fileURLToPath } from 'node:url';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { DocumentBuilder, SwaggerModule, type OpenAPIObject } from '@nestjs/swagger';
import { z } from 'zod';
import { VERSION } from '../../../common/version.js';
import { isWrite } from '../../base/common/http/operation.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { needsToken } from '../../base/config/token-file.js';
import { OTLP_CONTENT } from '../../base/log/otlp-response.js';
import { neededScope } from './access.js';
import { LAST_EVENT_DOC, LAST_EVENT_HEADER } from './last-event.js';
import { NDJSON_CONTENT, NDJSON_MEDIA_TYPE } from './ndjson.js';
import { PROBLEM_MEDIA_TYPE, problemSchema } from './problem.js';
import type { RouteTable } from './registered-routes.js';

/** The build's output directory for Swagger UI. The path resolves the same way from src/ and from dist/. */
const SWAGGER_UI_DIRECTORY = fileURLToPath(new URL('../../../../dist/swagger-ui/', import.meta.url));

type JsonSchema = Record<string, unknown>;

type Operation = {
  tags: string[];
  parameters: { name: string }[];
  requestBody?: { content: Record<string, object> };
  responses: Record<string, { headers?: object; content?: object; otherContent?: object } | undefined>;
  security?: Record<string, string[]>[];
};

type HttpConfig = NodeConfig['http'];

const DESCRIPTION = `One node of a minichain network. Errors are problem details (RFC 9457); \`code\` names the rule that was broken.
A JSON body is accepted whatever its Content-Type, except that POST /blocks reads ${NDJSON_MEDIA_TYPE} as one entry per line. /ingest and /v1/logs accept further formats.`;

/** The routes that a newcomer needs first. They are listed at the top, in this order, and again under their own tag. */
const BASIC_PATHS = ['/blocks', '/chain', '/blocks/{id}', '/mempool', '/mine', '/peers', '/sync', '/status'];
const BASIC_TAG = 'basics';
/** The order of the sections. Those of optional modules follow. */
const TAGS = [BASIC_TAG, 'transactions', 'coins', 'chain', 'mining', 'peers', 'events', 'operations'];

/** Serves the OpenAPI document at /docs-json and the bundled Swagger UI at /docs. */
export function serveOpenApi(app: NestFastifyApplication, routes: RouteTable, http: HttpConfig): void {
  SwaggerModule.setup('docs', app, () => createOpenApi(app, routes, http), {
    raw: ['json'],
    customSwaggerUiPath: SWAGGER_UI_DIRECTORY,
    customSiteTitle: 'minichain API',
    // Swagger UI would otherwise send the document's address to a validator on the internet.
    swaggerOptions: { validatorUrl: null },
  });
}

function createOpenApi(app: NestFastifyApplication, routes: RouteTable, http: HttpConfig): OpenAPIObject {
  const builder = new DocumentBuilder()
    .setOpenAPIVersion('3.1.0')
    .setTitle('minichain')
    .setDescription(DESCRIPTION)
    .setVersion(VERSION)
    .setLicense('MIT', 'https://opensource.org/license/mit')
    // The URL is relative to the document, because a proxy may serve the node under a path prefix.
    .addServer('.');
  for (const tag of TAGS) builder.addTag(tag);
  if (needsToken(http)) {
    // Avoid addBearerAuth, which would declare the token to be a JWT.
    const description = "The node's `http.write_token`, or a token of its `http.write_tokens_file`.";
    builder.addSecurity('write', { type: 'http', scheme: 'bearer', description });
  }
  const document = SwaggerModule.createDocument(app, builder.build(), {
    operationIdFactory: (_controller, method) => method,
    autoTagControllers: false,
    standardSchemaConverter: (schema, { schemaType }) => toOpenApiSchema(schema as z.ZodType, schemaType),
  });
  const { components } = toOpenApiSchema(problemSchema, 'output');
  Object.assign(document.components!.schemas!, components);
  for (const [path, item] of Object.entries(document.paths)) {
    // Nest gives a wildcard the name `path`, but only in the path.
    const url = path.replace('{path}', '*').replace(/\{(\w+)\}/g, ':$1');
    for (const [method, operation] of Object.entries(item) as [string, Operation][]) {
      const declared = routes.operation(method.toUpperCase(), url);
      if (BASIC_PATHS.includes(path)) operation.tags = [...operation.tags, BASIC_TAG];
      for (const parameter of operation.parameters) if (parameter.name === '*') parameter.name = 'path';
      const { otherContent, ...success } = operation.responses['200'] ?? {};
      if (otherContent) operation.responses['200'] = { ...success, content: { ...success.content, ...otherContent } };
      const scope = declared && neededScope(declared, http);
      if (needsToken(http) && scope !== undefined) {
        operation.security = [{ write: [] }];
        operation.responses['401'] = problemResponse('The token is missing or wrong', {
          'WWW-Authenticate': 'Names the scheme, Bearer.',
        });
        if (scope !== 'read') operation.responses['403'] = problemResponse(`The token lacks the scope \`${scope}\``);
      }
      if (declared?.body === 'entries' && operation.requestBody)
        operation.requestBody.content[NDJSON_MEDIA_TYPE] = NDJSON_CONTENT;
      if (!isWrite(declared)) {
        for (const response of [operation.responses['200'], operation.responses['202']]) {
          if (response !== undefined) response.headers = { [LAST_EVENT_HEADER]: LAST_EVENT_DOC };
        }
      }
      if (http.rateLimitPerSecond > 0 && declared?.isRateLimited !== false) {
        operation.responses['429'] = problemResponse('Too many requests from one address', {
          'Retry-After': 'Seconds to wait.',
        });
      }
      operation.responses['default'] = problemResponse('The request was rejected or failed; see `status` and `code`');
      if (declared?.body === 'otlp') {
        for (const response of Object.values(operation.responses)) Object.assign(response?.content ?? {}, OTLP_CONTENT);
      }
    }
  }
  const basics = Object.fromEntries(BASIC_PATHS.map((path) => [path, document.paths[path]!]));
  return { ...document, paths: { ...basics, ...document.paths } };
}

function problemResponse(description: string, headers: Readonly<Record<string, string>> = {}): object {
  const described = Object.entries(headers).map(([name, text]) => [
    name,
    { description: text, schema: { type: 'string' } },
  ]);
  return {
    description,
    ...(described.length > 0 ? { headers: Object.fromEntries(described) as object } : {}),
    content: { [PROBLEM_MEDIA_TYPE]: { schema: { $ref: '#/components/schemas/Problem' } } },
  };
}

/**
 * Converts a zod schema to the JSON Schema of OpenAPI 3.1. Schemas with an id (`.meta({id})`) become components. A
 * schema that transforms its input does not convert well, so it supplies its own JSON Schema in `.meta({openapi})`.
 */
export function toOpenApiSchema(
  schema: z.ZodType,
  io: 'input' | 'output',
): { schema: JsonSchema; components: Record<string, JsonSchema> } {
  const {
    $schema: _,
    $defs,
    ...root
  } = z.toJSONSchema(schema, {
    target: 'draft-2020-12',
    io,
    override: ({ zodSchema, jsonSchema }) => {
      const { openapi } = (z.globalRegistry.get(zodSchema) ?? {}) as { openapi?: JsonSchema };
      if (openapi !== undefined) {
        for (const key of Object.keys(jsonSchema)) delete jsonSchema[key];
        Object.assign(jsonSchema, openapi);
      }
      // Remove noise that zod adds: the safe-integer bounds and the regular expression for dates.
      if (jsonSchema.minimum === Number.MIN_SAFE_INTEGER) delete jsonSchema.minimum;
      if (jsonSchema.maximum === Number.MAX_SAFE_INTEGER) delete jsonSchema.maximum;
      if (jsonSchema.format === 'date-time') delete jsonSchema.pattern;
      // Allow additional properties, because later versions may add fields to responses.
      if (io === 'output' && jsonSchema.additionalProperties === false) delete jsonSchema.additionalProperties;
    },
  });
  return { schema: root, components: $defs ?? {} };
}
