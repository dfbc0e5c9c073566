import { Controller, Get, Query } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import { Reads } from '../../../node/base/common/http/operation.js';
import { messagesQuerySchema, messagesSchema, type MessagesQuery, type RecordedMessages } from './message-schemas.js';
import { MessagesService } from './messages.service.js';

@ApiTags('lab')
@Controller('lab')
export class MessagesController {
  constructor(private readonly messages: MessagesService) {}

  @Get('messages')
  @Reads({ query: messagesQuerySchema, repeatableParameters: ['kind'] })
  @ApiOperation({
    summary: 'The recent messages between this node and its peers',
    description: 'Docs: docs/lab-reference.md.',
  })
  @ApiOkResponse({ description: 'The messages, oldest first', standardSchema: messagesSchema })
  getMessages(@Query({ schema: messagesQuerySchema }) query: MessagesQuery): Promise<RecordedMessages> {
    return this.messages.read(query);
  }
}
