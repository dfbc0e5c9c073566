import { Body, Controller, Get, HttpCode, Param, Post, Query, Res } from '@nestjs/common';
import { ApiAcceptedResponse, ApiHeader, ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';
import { Caller } from '../../base/common/http/caller-signal.js';
import { DEFAULT_WAIT_MS, hashText } from '../../base/common/http/http-input.js';
import { Reads, Writes } from '../../base/common/http/operation.js';
import { timeoutLeft } from '../../base/common/http/request-time.js';
import { acknowledgementSchema, type Acknowledgement } from '../../core/mempool/rest/mempool-schemas.js';
import { IDEMPOTENCY_HEADER, retryOf } from '../entries/idempotency.js';
import { waitQuerySchema, type WaitQuery } from '../entries/wait-schemas.js';
import { ActivityQueries } from './activity-queries.js';
import { activitySchema, walletSchema, type ActivityPage, type WalletView } from './coin-schemas.js';
import {
  activityQuerySchema,
  paymentSchema,
  walletQuerySchema,
  type ActivityQuery,
  type PaymentInput,
  type WalletQuery,
} from './coin-input.js';
import { PaymentPoster } from './payment-poster.js';
import { WalletQueries } from './wallet-queries.js';

const NO_COINS = 'A network without coins responds with 409 `no-coins`.';
const WAITS = 'Waits for the end of a reorganisation, and responds with 503 `reorganising` if that takes too long.';

@ApiTags('coins')
@Controller()
export class CoinsController {
  constructor(
    private readonly poster: PaymentPoster,
    private readonly wallets: WalletQueries,
    private readonly activity: ActivityQueries,
  ) {}

  @Post('payments')
  @HttpCode(202)
  @Writes({ query: waitQuerySchema, body: 'payment' })
  @ApiOperation({
    summary: 'Post a signed payment',
    description: `The node responds once the payment is on disk. Posting the same bytes again succeeds, changes nothing, and sets \`wasKnown\`. Posting a dropped payment that is valid again revives it, and sets \`wasDropped\`. A refusal has the broken rule as its code; with 409, \`conflictsWith\` is the payment that spends one of the same outputs, or null. With \`wait\`: 409 \`payment-dropped\` as soon as the payment loses its place. ${NO_COINS}`,
  })
  @ApiHeader(IDEMPOTENCY_HEADER)
  @ApiAcceptedResponse({
    description: 'In the mempool, or in the chain already. With `wait`: stored, but the wait ended before its goal',
    standardSchema: acknowledgementSchema,
  })
  @ApiOkResponse({ description: 'The goal of `wait` is reached', standardSchema: acknowledgementSchema })
  async postPayment(
    @Body({ schema: paymentSchema }) { payment }: PaymentInput,
    @Query({ schema: waitQuerySchema }) { wait: goal, timeoutMs = DEFAULT_WAIT_MS }: WaitQuery,
    @Caller() caller: AbortSignal,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<Acknowledgement> {
    const wait = goal === undefined ? undefined : { goal, timeoutMs: timeoutLeft(reply.request, timeoutMs), caller };
    const retry = retryOf(reply.request, () => [payment]);
    const { body, isReached } = await this.poster.post(payment, reply.request.holder, retry, wait);
    if (isReached) void reply.status(200);
    return body;
  }

  @Get('wallets/:key')
  @Reads({ query: walletQuerySchema })
  @ApiOperation({
    summary: "A wallet's balance and unspent outputs",
    description: `Nodes know keys, and no names. ${WAITS} ${NO_COINS}`,
  })
  @ApiOkResponse({ description: 'Totals, and a page of the outputs', standardSchema: walletSchema })
  getWallet(
    @Param('key', { schema: hashText("a wallet's public key") }) key: string,
    @Query({ schema: walletQuerySchema }) query: WalletQuery,
    @Caller() caller: AbortSignal,
  ): Promise<WalletView> {
    return this.wallets.page(key, query, caller);
  }

  @Get('wallets/:key/activity')
  @Reads({ query: activityQuerySchema })
  @ApiOperation({
    summary: "A wallet's rewards and payments",
    description: `Lists pending and dropped payments too. A cursor keeps its place when the tip changes; the first page has what is new. ${WAITS} ${NO_COINS}`,
  })
  @ApiOkResponse({ description: 'A page of the activity', standardSchema: activitySchema })
  getActivity(
    @Param('key', { schema: hashText("a wallet's public key") }) key: string,
    @Query({ schema: activityQuerySchema }) query: ActivityQuery,
    @Caller() caller: AbortSignal,
  ): Promise<ActivityPage> {
    return this.activity.page(key, query, caller);
  }
}
