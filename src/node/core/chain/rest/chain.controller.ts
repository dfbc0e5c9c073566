import { Controller, Get, Param, Query, type StreamableFile } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import { expected, flagText, hashText, integerText } from '../../../base/common/http/http-input.js';
import { answerBytes, formatQuerySchema, otherContent } from '../../../base/common/http/raw-format.js';
import { HttpProblem } from '../../../base/common/http/http-problem.js';
import { Reads } from '../../../base/common/http/operation.js';
import { answerJson, textWithList, textsOf } from '../../../base/common/http/write-json.js';
import type { LazyBlockView } from './block-view.js';
import { ChainQueries, type LazyChainPage } from './chain-queries.js';
import {
  chainPageSchema,
  headerPageSchema,
  networkSchema,
  paceSchema,
  storedBlockSchema,
  type HeaderPage,
  type NetworkView,
} from './chain-schemas.js';
import { DEFAULT_HEIGHTS, ForkQueries, MAX_HEIGHTS } from './fork-queries.js';
import { forksSchema } from './fork-schemas.js';

const MAX_BLOCKS = 1_000;
const DEFAULT_BLOCKS = 100;
/** Equal to the maximum number of headers in one peer-to-peer message. */
const MAX_HEADERS = 2_000;
const MAX_PACE_BLOCKS = 10_000;
/** The default is small enough for a chart to show each block individually. */
const DEFAULT_PACE_BLOCKS = 50;

const fromSchema = integerText(
  { min: 0 },
  { description: 'Height of the first result. If omitted, the newest are returned.' },
).optional();

const pageQuerySchema = z.object({
  from: fromSchema,
  limit: integerText(
    { min: 1, max: MAX_BLOCKS },
    { description: 'Maximum number of blocks.', default: DEFAULT_BLOCKS },
  ).optional(),
});

const headersQuerySchema = z.object({
  from: fromSchema,
  limit: integerText(
    { min: 1, max: MAX_HEADERS },
    { description: 'Maximum number of headers.', default: MAX_HEADERS },
  ).optional(),
});

const forksQuerySchema = z.object({
  from: integerText({ min: 0 }, { description: 'The lowest height.' }).optional(),
  to: integerText(
    { min: 0 },
    { description: 'The highest height. Defaults to the height of the highest block.' },
  ).optional(),
  limit: integerText(
    { min: 1 },
    {
      description:
        "Maximum number of `blocks`. The lowest heights are left out to meet it, and the response's `from` says where it begins. A height is never split, so the highest one can exceed the limit.",
    },
  ).optional(),
  runs: flagText.meta({ description: 'With `false`, the response lists every block, and has no `runs`.' }),
});

const paceQuerySchema = z.object({
  blocks: integerText(
    { min: 1, max: MAX_PACE_BLOCKS },
    { description: 'Maximum number of blocks.', default: DEFAULT_PACE_BLOCKS },
  ).optional(),
});

const blockQuerySchema = formatQuerySchema.extend({
  limit: integerText(
    { min: 1 },
    { description: 'Maximum number of transactions in the JSON form, the coinbase included. Defaults to all.' },
  ).optional(),
});

const blockIdSchema = z
  .union([integerText({ min: 0 }), hashText('a block hash')], {
    error: expected('a height (a whole number) or a block hash (64 hex digits)'),
  })
  .meta({
    openapi: {
      type: 'string',
      description: 'A height on the active chain, or the hash of any stored block.',
      example: '0',
    },
  });

@ApiTags('chain')
@Controller()
export class ChainController {
  constructor(
    private readonly queries: ChainQueries,
    private readonly forkQueries: ForkQueries,
  ) {}

  @Get('chain')
  @Reads({ query: pageQuerySchema })
  @ApiOperation({
    summary: 'Blocks of the active chain',
    description:
      'Returns the newest `limit` blocks or, if `from` is given, the blocks from that height up (none if it is above the tip).',
  })
  @ApiOkResponse({ description: 'A page of the chain', standardSchema: chainPageSchema })
  getChain(@Query({ schema: pageQuerySchema }) query: z.infer<typeof pageQuerySchema>): StreamableFile {
    const page = this.queries.page({ from: query.from, limit: query.limit ?? DEFAULT_BLOCKS });
    return answerJson(textOfPage(page));
  }

  @Get('chain/pace')
  @Reads({ query: paceQuerySchema })
  @ApiOperation({
    summary: 'Intervals and difficulty of the newest blocks',
    description:
      'Covers only the active chain. Intervals are computed from the header times, which also drive the difficulty adjustment.',
  })
  @ApiOkResponse({ description: 'The time between the blocks', standardSchema: paceSchema })
  getPace(@Query({ schema: paceQuerySchema }) query: z.infer<typeof paceQuerySchema>): StreamableFile {
    const { blocks, ...head } = this.queries.pace(query.blocks ?? DEFAULT_PACE_BLOCKS);
    return answerJson(textWithList(head, 'blocks', textsOf(blocks)));
  }

  @Get('forks')
  @Reads({ query: forksQuerySchema })
  @ApiOperation({
    summary: 'The tree of blocks: the active chain, side blocks and orphans',
    description: `The blocks from height \`from\` to height \`to\`, by default those of the newest ${DEFAULT_HEIGHTS} heights. At most ${MAX_HEIGHTS} heights. Stretches of the active chain without forks are summarised.`,
  })
  @ApiOkResponse({ description: 'The tree', standardSchema: forksSchema })
  getForks(@Query({ schema: forksQuerySchema }) query: z.infer<typeof forksQuerySchema>): StreamableFile {
    const { from, to } = this.forkQueries.range(query);
    if (from > to) throw invalidRange(`expected at most "to" (${to}), got ${from}`);
    if (to - from >= MAX_HEIGHTS) {
      throw invalidRange(`expected at most ${MAX_HEIGHTS} heights, got ${to - from + 1} (${from} to ${to})`);
    }
    const { blocks, ...head } = this.forkQueries.forks(from, to, query.limit, query.runs !== 'false');
    return answerJson(textWithList(head, 'blocks', textsOf(blocks)));
  }

  @Get('headers')
  @Reads({ query: headersQuerySchema })
  @ApiOperation({
    summary: 'Headers of the active chain',
    description:
      'Returns the newest `limit` headers or, if `from` is given, the headers from that height up (none if it is above the tip). The hash of a block is the byte-reversed SHA-256d of its 80-byte header.',
  })
  @ApiOkResponse({ description: 'A page of the headers', standardSchema: headerPageSchema })
  getHeaders(@Query({ schema: headersQuerySchema }) query: z.infer<typeof headersQuerySchema>): HeaderPage {
    return this.queries.headers({ from: query.from, limit: query.limit ?? MAX_HEADERS });
  }

  @Get('network')
  @Reads()
  @ApiOperation({
    summary: 'The consensus parameters of the network',
    description:
      'These parameters are sufficient to derive the genesis block. See "Genesis" in src/consensus/README.md.',
  })
  @ApiOkResponse({ description: 'The parameters', standardSchema: networkSchema })
  getNetwork(): NetworkView {
    return this.queries.network();
  }

  @Get('blocks/:id')
  @Reads({ query: blockQuerySchema })
  @ApiOperation({ summary: 'One block, by height or hash' })
  @ApiOkResponse({ description: 'The block', standardSchema: storedBlockSchema })
  @ApiOkResponse(otherContent('Header, count and transactions, as they are hashed and stored', 'text-or-bytes'))
  getBlock(
    @Param('id', { schema: blockIdSchema }) id: z.infer<typeof blockIdSchema>,
    @Query({ schema: blockQuerySchema }) { format = 'json', limit = Infinity }: z.infer<typeof blockQuerySchema>,
  ): StreamableFile {
    if (format === 'json') {
      const block = this.queries.block(id);
      if (block !== undefined) {
        return answerJson(textOfBlock({ ...block, transactions: Iterator.from(block.transactions).take(limit) }));
      }
    } else {
      const bytes = this.queries.blockBytes(id);
      if (bytes !== undefined) return answerBytes(bytes, format);
    }
    const detail =
      typeof id === 'number'
        ? `no block at height ${id}: the tip is at height ${this.queries.height}`
        : `this node has no block ${id}`;
    throw new HttpProblem(404, 'block-not-found', detail);
  }
}

function invalidRange(message: string): HttpProblem {
  return new HttpProblem(400, 'invalid-request', `from: ${message}`, {}, { errors: [{ path: 'from', message }] });
}

/** Yields the JSON of one block in chunks. Each transaction is decoded only when its chunk is consumed. */
function textOfBlock({ transactions, ...head }: LazyBlockView): Iterable<string> {
  return textWithList(head, 'transactions', textsOf(transactions));
}

/** Yields the JSON of a page of the chain in chunks. Each block is read only when its first chunk is consumed. */
function textOfPage({ blocks, ...head }: LazyChainPage): Iterable<string> {
  return textWithList(head, 'blocks', textsOfBlocks(blocks));
}

function* textsOfBlocks(blocks: Iterable<LazyBlockView>): Generator<Iterable<string>> {
  for (const block of blocks) yield textOfBlock(block);
}
