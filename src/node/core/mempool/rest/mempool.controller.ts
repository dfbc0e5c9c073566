import { Controller, Get, Query, type StreamableFile } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import { Caller } from '../../../base/common/http/caller-signal.js';
import { expected, integerText } from '../../../base/common/http/http-input.js';
import { Reads } from '../../../base/common/http/operation.js';
import { answerJson, textWithList, textsOf } from '../../../base/common/http/write-json.js';
import { authorPageSchema, mempoolPageSchema } from './mempool-schemas.js';
import { authorText, requiredAuthorText } from './signature-input.js';
import { TransactionQueries } from './transaction-queries.js';

const MAX_ENTRIES = 1_000;
const DEFAULT_ENTRIES = 100;
const MAX_SEARCH_CHARS = 500;

const prefixError = expected('1 to 64 lower-case hex digits');
const searchError = expected(`a text of 1 to ${MAX_SEARCH_CHARS} characters`);

const pageQuerySchema = z.object({
  offset: integerText({ min: 0 }, { description: 'Entries to skip.', default: 0 }).optional(),
  limit: integerText(
    { min: 1, max: MAX_ENTRIES },
    { description: 'Maximum number of entries.', default: DEFAULT_ENTRIES },
  ).optional(),
  author: authorText.optional(),
  prefix: z
    .string({ error: prefixError })
    .regex(/^[0-9a-f]{1,64}$/, { error: prefixError })
    .meta({ description: 'Lists only entries and payments whose id begins with these digits.' })
    .optional(),
  search: z
    .string({ error: searchError })
    .min(1, { error: searchError })
    .max(MAX_SEARCH_CHARS, { error: searchError })
    .meta({
      description:
        'Lists only what `minichain search` finds for this text, id, author, key or digest, and the parts of records that span several entries.',
    })
    .optional(),
  order: z
    .enum(['arrival', 'mining'], { error: expected('arrival or mining') })
    .meta({
      description:
        '`mining` lists the payments first, as blocks take them: by fee per byte, and each after its parents. A new payment can then shift the pages.',
      default: 'arrival',
    })
    .optional(),
});

const authorQuerySchema = z.object({
  author: requiredAuthorText,
  from: integerText(
    { min: 0 },
    { description: 'Height at which to start searching downwards. Defaults to the tip.' },
  ).optional(),
  limit: integerText(
    { min: 1, max: MAX_ENTRIES },
    {
      description: 'The search stops after the block in which this number of entries is reached.',
      default: DEFAULT_ENTRIES,
    },
  ).optional(),
});

@ApiTags('transactions')
@Controller()
export class MempoolController {
  constructor(private readonly queries: TransactionQueries) {}

  @Get('mempool')
  @Reads({ query: pageQuerySchema })
  @ApiOperation({ summary: 'Entries, and any payments, waiting to be mined' })
  @ApiOkResponse({ description: 'Totals, and a page of the entries', standardSchema: mempoolPageSchema })
  async getMempool(
    @Query({ schema: pageQuerySchema }) query: z.infer<typeof pageQuerySchema>,
    @Caller() caller: AbortSignal,
  ): Promise<StreamableFile> {
    const { offset = 0, limit = DEFAULT_ENTRIES } = query;
    const { entries, ...head } = await this.queries.mempoolPage({ ...query, offset, limit }, caller);
    return answerJson(textWithList(head, 'entries', textsOf(entries)));
  }

  @Get('transactions')
  @Reads({ query: authorQuerySchema })
  @ApiOperation({
    summary: 'Entries of the active chain that a key signed',
    description:
      'Returns the newest entries first. One request reads at most 1,000 blocks or 64 MiB, and stops after the block in which `limit` is reached. `next` is the height at which to continue. For pending entries, use GET /mempool?author=.',
  })
  @ApiOkResponse({ description: 'The entries', standardSchema: authorPageSchema })
  getEntriesOf(@Query({ schema: authorQuerySchema }) query: z.infer<typeof authorQuerySchema>): StreamableFile {
    const { author, from, limit = DEFAULT_ENTRIES } = query;
    return answerJson(this.queries.textOfEntriesBy({ author, from, limit }));
  }
}
