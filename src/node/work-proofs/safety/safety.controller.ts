import { Controller, Get, Param } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import { hashText } from '../../base/common/http/http-input.js';
import { Reads } from '../../base/common/http/operation.js';
import { transactionNotFound } from '../../core/mempool/rest/transaction-not-found.js';
import { SafetyQueries } from './entry-safety.js';
import { entrySafetySchema, type EntrySafety } from '../../core/miner/rest/miner-schemas.js';

@ApiTags('transactions')
@Controller()
export class SafetyController {
  constructor(private readonly queries: SafetyQueries) {}

  @Get('transactions/:id/safety')
  @Reads()
  @ApiOperation({
    summary: 'How safe an entry is: the work that protects it, and what it would take to undo it',
    description:
      'The chances are exact (Grunspan and Perez-Marco, 2017); the estimate in the Bitcoin white paper is lower. They apply only while all nodes mine continuously. While the network is idle, only `secondsToRedo` protects the entry. No work can undo an entry that is `final`. `sentence` summarises the case that currently applies on this node.',
  })
  @ApiOkResponse({ description: 'The safety of the entry', standardSchema: entrySafetySchema })
  getSafety(@Param('id', { schema: hashText('a transaction id') }) id: string): EntrySafety {
    const safety = this.queries.safety(id);
    if (safety === undefined) throw transactionNotFound(id, 'in any block or in the mempool');
    return safety;
  }
}
