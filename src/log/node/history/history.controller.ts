import { Controller, Get, Query, type StreamableFile } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import type { z } from 'zod';
import { Caller } from '../../../node/base/common/http/caller-signal.js';
import { Reads } from '../../../node/base/common/http/operation.js';
import { answerJson, textWithList, textsOf } from '../../../node/base/common/http/write-json.js';
import { HistoryPages } from './history-pages.js';
import { DEFAULT_LIMIT, historyPageSchema, historyQuerySchema } from './history-schemas.js';

@ApiTags('transactions')
@Controller('history')
export class HistoryController {
  constructor(private readonly pages: HistoryPages) {}

  @Get()
  @Reads({ query: historyQuerySchema, repeatableParameters: ['author'] })
  @ApiOperation({
    summary: 'Entries of the active chain by key, author and time, oldest or newest first',
    description:
      '409 `cursor-undone` if a reorganisation has undone the block of `after`, 409 `cursor-unknown` if this node does not have that block, 503 `history-indexing` while the node builds its index. Docs: docs/log/history.md.',
  })
  @ApiOkResponse({ description: 'A page of the history', standardSchema: historyPageSchema })
  async getHistory(
    @Query({ schema: historyQuerySchema }) parameters: z.infer<typeof historyQuerySchema>,
    @Caller() caller: AbortSignal,
  ): Promise<StreamableFile> {
    const { key, author: authors, since, until, after, order, limit = DEFAULT_LIMIT } = parameters;
    const { entries, ...head } = await this.pages.page(
      { query: { key, authors, since, until }, after, order, limit },
      caller,
    );
    return answerJson(textWithList(head, 'entries', textsOf(entries)));
  }
}
