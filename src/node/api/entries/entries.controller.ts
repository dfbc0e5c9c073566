import { Body, Controller, Get, HttpCode, Param, Post, Query, Res, type StreamableFile } from '@nestjs/common';
import { ApiAcceptedResponse, ApiHeader, ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';
import type { z } from 'zod';
import type { Hash } from '../../../consensus/codec.js';
import { Caller, callerSignal } from '../../base/common/http/caller-signal.js';
import { hashText, DEFAULT_WAIT_MS } from '../../base/common/http/http-input.js';
import { HttpProblem } from '../../base/common/http/http-problem.js';
import { Reads, Writes } from '../../base/common/http/operation.js';
import { answerBytes, answerText, otherContent } from '../../base/common/http/raw-format.js';
import { timeoutLeft } from '../../base/common/http/request-time.js';
import { entrySchema, type EntryInput } from '../../core/mempool/rest/entry-input.js';
import {
  anyAcknowledgementSchema,
  transactionFormatQuerySchema,
  transactionStatusSchema,
  type Acknowledgement,
  type ListAcknowledgement,
  type TransactionStatus,
} from '../../core/mempool/rest/mempool-schemas.js';
import { transactionNotFound } from '../../core/mempool/rest/transaction-not-found.js';
import { TransactionQueries } from '../../core/mempool/rest/transaction-queries.js';
import { EntryPoster } from './entry-poster.js';
import { IDEMPOTENCY_HEADER, retryOf } from './idempotency.js';
import { waitQuerySchema, type WaitQuery } from './wait-schemas.js';
import { WaitingService } from './waiting.service.js';

const transactionQuerySchema = waitQuerySchema
  .safeExtend(transactionFormatQuerySchema.shape)
  .refine(({ wait, format = 'json' }) => wait === undefined || format === 'json', {
    path: ['format'],
    error: 'cannot be combined with wait: wait first, then request this format',
  });

const WAIT_REFUSALS =
  'With `wait`: 409 `no-members` for `final` and `proof` in a network without members, 409 `log-split` after two final blocks have contradicted each other, 503 `too-many-waiting` above `http.max_waiting_requests`.';

@ApiTags('transactions')
@Controller()
export class EntriesController {
  constructor(
    private readonly poster: EntryPoster,
    private readonly queries: TransactionQueries,
    private readonly waiting: WaitingService,
  ) {}

  @Post('blocks')
  @HttpCode(202)
  @Writes({ query: waitQuerySchema, body: 'entries' })
  @ApiOperation({
    summary: 'Post an entry, or a list of entries',
    description: `The node responds once all entries are on disk. They are mined later, by any node of the network. An entry that is posted again, with the same data, timestamp and salt, or with the same data and signature, is the same entry with the same id. ${WAIT_REFUSALS}`,
  })
  @ApiHeader(IDEMPOTENCY_HEADER)
  @ApiAcceptedResponse({
    description: 'In the mempool, or in the chain already. With `wait`: stored, but the wait ended before its goal',
    standardSchema: anyAcknowledgementSchema,
  })
  @ApiOkResponse({ description: 'The goal of `wait` is reached', standardSchema: anyAcknowledgementSchema })
  @ApiOkResponse(otherContent('With `wait=proof` and one entry: its tlog-proof', 'text'))
  async submitEntry(
    @Body({ schema: entrySchema }) entry: EntryInput,
    @Query({ schema: waitQuerySchema }) { wait: goal, timeoutMs = DEFAULT_WAIT_MS }: WaitQuery,
    @Caller() caller: AbortSignal,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<Acknowledgement | ListAcknowledgement | string> {
    const wait = goal === undefined ? undefined : { goal, timeoutMs: timeoutLeft(reply.request, timeoutMs) };
    const retry = retryOf(reply.request, () => [JSON.stringify(entry)]);
    const { body, isReached } = await this.poster.post(entry, { holder: reply.request.holder, caller, retry, wait });
    if (isReached) void reply.status(200);
    return body;
  }

  @Get('transactions/:id')
  @Reads({ query: transactionQuerySchema })
  @ApiOperation({
    summary: 'One transaction: its content, and whether a block contains it',
    description: `${WAIT_REFUSALS} A wait for a dropped payment ends at once with 409 \`payment-dropped\`.`,
  })
  @ApiOkResponse({ description: 'The transaction', standardSchema: transactionStatusSchema })
  @ApiOkResponse(
    otherContent(
      'The bytes that its id is the hash of; the SSH signature of a signed entry; or its tlog-proof',
      'text-or-bytes',
    ),
  )
  @ApiAcceptedResponse({ description: 'The wait ended before its goal', standardSchema: transactionStatusSchema })
  async getTransaction(
    @Param('id', { schema: hashText('a transaction id') }) id: string,
    @Query({ schema: transactionQuerySchema }) query: z.infer<typeof transactionQuerySchema>,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<TransactionStatus | StreamableFile | string> {
    const { format = 'json', wait: goal, timeoutMs = DEFAULT_WAIT_MS } = query;
    if (format === 'sig') {
      const armour = found(id, this.queries.armour(id));
      if (armour === null) throw new HttpProblem(404, 'entry-not-signed', `entry ${id} is not signed`);
      return answerText(armour);
    }
    if (format !== 'json') return answerBytes(found(id, this.queries.bytes(id)), format);
    const status = found(id, this.queries.status(id));
    if (goal === undefined) return status;
    // Waits follow the entry index, which has no coinbases.
    if (status.kind === 'coinbase') throw transactionNotFound(id, 'to wait for');
    // Release this request's slot in the HTTP work limiter before waiting, so that the wait does not keep other reads
    // from starting.
    reply.request.endWork?.();
    const request = { goal, timeoutMs: timeoutLeft(reply.request, timeoutMs), caller: callerSignal(reply) };
    const { isReached, progress, proofs } = await this.waiting.wait(request, () => [id]);
    if (!isReached) void reply.status(202);
    return proofs?.[0] ?? { ...status, ...progress };
  }
}

function found<T>(id: Hash, value: T | undefined): T {
  if (value === undefined) throw transactionNotFound(id, 'on the active chain or in the mempool');
  return value;
}
