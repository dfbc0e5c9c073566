import { Body, Controller, Get, Header, HttpCode, Param, Post, Req, Res } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { renderSVG } from 'uqr';
import { Administers, Reads } from '../../../node/base/common/http/operation.js';
import {
  classEndSchema,
  classSchema,
  classSettingsSchema,
  guestChangeSchema,
  guestNumberSchema,
  type ClassEnd,
  type ClassSettings,
  type ClassView,
  type GuestChange,
} from './class-schemas.js';
import { ClassService } from './class.service.js';

const CLASS = { description: 'The updated class', standardSchema: classSchema };

/** Routes for the teacher. Guests use a separate server. */
@ApiTags('class')
@Controller('class')
export class ClassController {
  constructor(private readonly room: ClassService) {}

  @Get()
  @Reads()
  @ApiOperation({ summary: 'List the guests of the class and what each has mined', description: 'Docs: docs/rest.md.' })
  @ApiOkResponse({ description: 'The class', standardSchema: classSchema })
  getClass(@Req() request: FastifyRequest): ClassView {
    const view = this.room.view();
    // Guests can post entries, so the join code is only for callers who may write.
    return request.refusalFor?.('write') === undefined ? view : { ...view, url: '', code: '' };
  }

  @Get('qr.svg')
  @Reads()
  @Header('Content-Type', 'image/svg+xml')
  @ApiOperation({ summary: 'The QR code that phones scan', description: 'Only for callers who may write.' })
  @ApiOkResponse({ description: 'An SVG image', content: { 'image/svg+xml': { schema: { type: 'string' } } } })
  getCode(@Req() request: FastifyRequest): string {
    const refusal = request.refusalFor?.('write');
    if (refusal !== undefined) throw refusal;
    return renderSVG(this.room.url, { border: 4 });
  }

  @Post('settings')
  @HttpCode(200)
  @Administers({ isGuarded: true })
  @ApiOperation({ summary: 'Set who may join and how blocks are distributed' })
  @ApiOkResponse(CLASS)
  setClass(@Body({ schema: classSettingsSchema }) settings: ClassSettings): ClassView {
    this.room.set(settings);
    return this.room.view();
  }

  @Post('guests/:number')
  @HttpCode(200)
  @Administers({ isGuarded: true })
  @ApiOperation({
    summary: 'Admit a guest, hide its name, or remove it from the room',
    description: '`hidden` also admits a waiting guest. `removed` turns `approvesNames` on.',
  })
  @ApiOkResponse(CLASS)
  changeGuest(
    @Param('number', { schema: guestNumberSchema }) number: number,
    @Body({ schema: guestChangeSchema }) change: GuestChange,
  ): ClassView {
    this.room.change(number, change);
    return this.room.view();
  }

  @Post('end')
  @HttpCode(200)
  @Administers({ isGuarded: true })
  @ApiOperation({
    summary: 'End the lesson, and keep or delete its chain',
    description: 'All nodes stop after the response. 409 `no-cluster` if `minichain cluster` does not run this node.',
  })
  @ApiOkResponse(CLASS)
  endClass(
    @Body({ schema: classEndSchema }) { chain }: ClassEnd,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): ClassView {
    this.room.checkEnd();
    reply.raw.once('close', () => void this.room.end(chain).catch(() => undefined));
    return this.room.view();
  }
}
