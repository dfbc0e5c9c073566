import { Controller, Get } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import { placeOf } from '../chain/views/block-view.js';
import { Reads } from '../common/operation.js';
import { membersSchema, type Members } from './members-schemas.js';
import { MembersService } from './members.service.js';

@ApiTags('chain')
@Controller()
export class MembersController {
  constructor(private readonly members: MembersService) {}

  @Get('members')
  @Reads()
  @ApiOperation({
    summary: 'Members of the network, whose votes make blocks final',
    description: 'Who votes, who is missing since when, and whose list differs. Docs: docs/three-companies.md.',
  })
  @ApiOkResponse({ description: 'The members; none in a network without a list', standardSchema: membersSchema })
  getMembers(): Members {
    const { alarms, finalBlock, problem = null, summary = null, voters } = this.members;
    return {
      summary,
      final: finalBlock === undefined ? null : placeOf(finalBlock),
      list: voters?.digest ?? null,
      members: this.members.members(),
      problem,
      obstacles: this.members.parts?.obstacles.all ?? [],
      alarms: [...alarms],
    };
  }
}
