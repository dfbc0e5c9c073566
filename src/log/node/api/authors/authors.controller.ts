import { Controller, Get } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import { Reads } from '../../../../node/base/common/http/operation.js';
import { authorsSchema, type Authors } from './authors-schemas.js';
import { AuthorsService } from './authors.service.js';

@ApiTags('chain')
@Controller('authors')
export class AuthorsController {
  constructor(private readonly authors: AuthorsService) {}

  @Get()
  @Reads()
  @ApiOperation({
    summary: 'Names for the keys that sign entries',
    description: "From `http.names_file` and the member list. A name is this node's label, and is part of no proof.",
  })
  @ApiOkResponse({ description: 'The named keys', standardSchema: authorsSchema })
  getAuthors(): Authors {
    return { authors: this.authors.list() };
  }
}
