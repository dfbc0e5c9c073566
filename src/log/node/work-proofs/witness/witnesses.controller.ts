import { Controller, Get, Query } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import { Reads } from '../../../../node/base/common/http/operation.js';
import { authorText } from '../../../../node/core/mempool/rest/signature-input.js';
import { WitnessQueries } from './witness-queries.js';
import { witnessesSchema, type Witnesses } from './witness-schemas.js';

const querySchema = z.object({ author: authorText.optional(), from: authorText.optional() });

@ApiTags('chain')
@Controller()
export class WitnessesController {
  constructor(private readonly queries: WitnessQueries) {}

  @Get('witnesses')
  @Reads({ query: querySchema })
  @ApiOperation({
    summary: 'Keys that have signed blocks, and their statements that conflict with this chain',
    description:
      'Up to 100 keys, sorted by fingerprint. `from` continues the list, and `author` selects one key. Anyone can sign blocks, so compare the keys with your own list of signers. Docs: docs/log/witnesses.md.',
  })
  @ApiOkResponse({ description: 'The keys', standardSchema: witnessesSchema })
  async getWitnesses(
    @Query({ schema: querySchema }) { author, from }: z.infer<typeof querySchema>,
  ): Promise<Witnesses> {
    await this.queries.upToDate();
    if (author === undefined) return this.queries.page(from);
    return { witnesses: [this.queries.witness(author)], next: null };
  }
}
