import { Controller, HttpCode, Param, Post, Query, Res, applyDecorators } from '@nestjs/common';
import {
  ApiAcceptedResponse,
  ApiBody,
  ApiConsumes,
  ApiHeader,
  ApiOkResponse,
  ApiOperation,
  ApiTags,
} from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';
import { Caller } from '../../../../node/base/common/http/caller-signal.js';
import { Writes, WritesPrivately } from '../../../../node/base/common/http/operation.js';
import { IDEMPOTENCY_HEADER } from '../../../../node/api/entries/idempotency.js';
import {
  sourceKeySchema,
  ingestQuerySchema,
  ingestedSchema,
  type IngestQuery,
  type Ingested,
  subjectQuerySchema,
  type SubjectQuery,
} from './ingest-schemas.js';
import { IngestService } from './ingest.service.js';
import { MAX_BODY_BYTES, MAX_RECORDS } from './limits.js';
import { OTLP_CONTENT, OTLP_MEDIA_TYPES, otlpSuccess } from '../../../../node/base/log/otlp-response.js';

const LIMITS = `All records are stored in order, or none is. A request may have ${MAX_RECORDS} records and, after gzip is undone, ${MAX_BODY_BYTES} bytes.`;

const STORED = 'The records are on disk, and have reached the goal of `wait` if there is one';
const NOT_REACHED = 'The records are on disk, but the wait ended before its goal';

const PLAIN_EXAMPLE = '{"key":"shipment/4711","event":"packed"}';
const OTLP_EXAMPLE = { resourceLogs: [{ scopeLogs: [{ logRecords: [{ body: { stringValue: 'Hello, chain' } }] }] }] };

function PlainRecords(summary: string, declare: typeof WritesPrivately = Writes): MethodDecorator {
  return applyDecorators(
    HttpCode(200),
    declare({ body: 'records' }),
    ApiOperation({ summary, description: LIMITS }),
    ApiConsumes('text/plain', 'application/x-ndjson', 'application/json'),
    ApiBody({
      description: 'Text lines, JSON lines, a JSON object or a JSON array.',
      schema: { example: PLAIN_EXAMPLE },
    }),
    ApiOkResponse({ description: STORED, standardSchema: ingestedSchema }),
    ApiAcceptedResponse({ description: NOT_REACHED, standardSchema: ingestedSchema }),
  );
}

function OtlpRecords(summary: string, declare: typeof WritesPrivately = Writes): MethodDecorator {
  return applyDecorators(
    HttpCode(200),
    declare({ body: 'otlp' }),
    ApiOperation({
      summary,
      description: `${LIMITS} If the request has an OTLP content type, an error is a google.rpc.Status of that type.`,
    }),
    ApiConsumes(...Object.values(OTLP_MEDIA_TYPES)),
    ApiBody({ description: 'An ExportLogsServiceRequest.', schema: { example: OTLP_EXAMPLE } }),
    ApiOkResponse({
      description: `${STORED}. The body is an ExportLogsServiceResponse`,
      content: OTLP_CONTENT,
    }),
    ApiAcceptedResponse({ description: NOT_REACHED, content: OTLP_CONTENT }),
  );
}

@ApiTags('transactions')
@ApiHeader(IDEMPOTENCY_HEADER)
@Controller()
export class IngestController {
  constructor(private readonly service: IngestService) {}

  @Post('ingest')
  @PlainRecords('Store log records')
  ingest(
    @Query({ schema: ingestQuerySchema }) query: IngestQuery,
    @Res({ passthrough: true }) reply: FastifyReply,
    @Caller() caller: AbortSignal,
  ): Promise<Ingested> {
    return this.service.storePlain(reply, caller, query);
  }

  @Post('ingest/*')
  @PlainRecords('Store log records under this key, and under their own')
  ingestUnderKey(
    @Param('*', { schema: sourceKeySchema }) key: string,
    @Query({ schema: ingestQuerySchema }) query: IngestQuery,
    @Res({ passthrough: true }) reply: FastifyReply,
    @Caller() caller: AbortSignal,
  ): Promise<Ingested> {
    return this.service.storePlain(reply, caller, query, key);
  }

  @Post('v1/logs')
  @OtlpRecords('Store OpenTelemetry log records (OTLP/HTTP)')
  exportLogs(
    @Query({ schema: subjectQuerySchema }) query: SubjectQuery,
    @Caller() caller: AbortSignal,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<Buffer> {
    return this.#export(reply, caller, query);
  }

  @Post('private/ingest')
  @PlainRecords('Keep log records on this node, and store their hashes', WritesPrivately)
  ingestPrivately(
    @Query({ schema: ingestQuerySchema }) query: IngestQuery,
    @Res({ passthrough: true }) reply: FastifyReply,
    @Caller() caller: AbortSignal,
  ): Promise<Ingested> {
    return this.service.storePlain(reply, caller, query);
  }

  @Post('private/ingest/*')
  @PlainRecords('Keep log records on this node, and store their hashes under this key', WritesPrivately)
  ingestPrivatelyUnderKey(
    @Param('*', { schema: sourceKeySchema }) key: string,
    @Query({ schema: ingestQuerySchema }) query: IngestQuery,
    @Res({ passthrough: true }) reply: FastifyReply,
    @Caller() caller: AbortSignal,
  ): Promise<Ingested> {
    return this.service.storePlain(reply, caller, query, key);
  }

  @Post('private/v1/logs')
  @OtlpRecords('Keep OpenTelemetry log records on this node, and store their hashes', WritesPrivately)
  exportLogsPrivately(
    @Query({ schema: subjectQuerySchema }) query: SubjectQuery,
    @Caller() caller: AbortSignal,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<Buffer> {
    return this.#export(reply, caller, query);
  }

  @Post('private/v1/logs/*')
  @OtlpRecords('Keep OpenTelemetry log records on this node, and store their hashes under this key', WritesPrivately)
  exportLogsPrivatelyUnderKey(
    @Param('*', { schema: sourceKeySchema }) key: string,
    @Query({ schema: subjectQuerySchema }) query: SubjectQuery,
    @Caller() caller: AbortSignal,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<Buffer> {
    return this.#export(reply, caller, query, key);
  }

  async #export(reply: FastifyReply, caller: AbortSignal, query: SubjectQuery, key?: string): Promise<Buffer> {
    const { encoding, warning } = await this.service.storeOtlp(reply, caller, query, key);
    void reply.type(OTLP_MEDIA_TYPES[encoding]);
    return otlpSuccess(encoding, warning);
  }
}
