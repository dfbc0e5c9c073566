import { Controller, Get, HttpCode, Post } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import { Administers, Reads } from '../../../../node/base/common/http/operation.js';
import { AnchorQueries } from './anchor-queries.js';
import { anchorSchema, anchorsSchema, type AnchorView, type Anchors } from './anchor-schemas.js';
import { AnchorService } from './anchor.service.js';

@ApiTags('chain')
@Controller('anchors')
export class AnchorsController {
  constructor(
    private readonly queries: AnchorQueries,
    private readonly service: AnchorService,
  ) {}

  @Get()
  @Reads()
  @ApiOperation({
    summary: 'Hashes over all blocks that this node has submitted to OpenTimestamps calendars, for Bitcoin',
    description: 'Docs: docs/log/witnesses.md.',
  })
  @ApiOkResponse({ description: 'The anchors', standardSchema: anchorsSchema })
  getAnchors(): Anchors {
    return this.queries.all();
  }

  @Post()
  @HttpCode(200)
  @Administers()
  @ApiOperation({
    summary: 'Anchor all blocks up to the tip now',
    description:
      'Creates an anchor immediately, as the node does once an hour, and follows up pending anchors. 409 `no-calendars` if none are configured, 502 `calendars-failed` if none accepted the hash.',
  })
  @ApiOkResponse({ description: 'The anchor of the tip', standardSchema: anchorSchema })
  async postAnchor(): Promise<AnchorView> {
    return this.queries.view(await this.service.anchor());
  }
}
