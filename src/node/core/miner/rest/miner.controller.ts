import { Body, Controller, HttpCode, Inject, Post } from '@nestjs/common';
import { ApiBody, ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import { z } from 'zod';
import { Caller } from '../../../base/common/http/caller-signal.js';
import type { Clock } from '../../../base/common/time/clock.js';
import { bodyError, expected } from '../../../base/common/http/http-input.js';
import { Administers } from '../../../base/common/http/operation.js';
import { CLOCK } from '../../../base/common/injection-keys.js';
import { ChainService } from '../../chain/chain.service.js';
import { noCoins } from '../../coins/no-coins.js';
import { minedBlocksSchema, type MinedBlocks } from './miner-schemas.js';
import { MineRequests } from './mine-requests.js';
import { MAX_MINE_BLOCKS, MAX_MINE_REQUESTS } from '../scheduling/mine-queue.js';
import { MinerService } from '../miner.service.js';

const blocksError = expected(`a whole number from 1 to ${MAX_MINE_BLOCKS}`);

const MAX_WAIT_MS = 3_600_000;
const waitError = expected(`a whole number of milliseconds from 1 to ${MAX_WAIT_MS}`);
const idError = expected('1 to 64 letters, digits, "_" and "-"');
const keyError = expected('a public key (64 lower-case hex digits)');

const requestSchema = z
  .strictObject(
    {
      blocks: z
        .int({ error: blocksError })
        .min(1, { error: blocksError })
        .max(MAX_MINE_BLOCKS, { error: blocksError })
        .default(1),
      waitMs: z
        .int({ error: waitError })
        .min(1, { error: waitError })
        .max(MAX_WAIT_MS, { error: waitError })
        .optional()
        .meta({ description: 'Maximum time until the response, which contains the blocks that were mined by then.' }),
      requestId: z
        .string({ error: idError })
        .regex(/^[\w-]{1,64}$/, { error: idError })
        .optional()
        .meta({
          description:
            'Chosen by the caller. A request that is repeated with the same id continues the first one and returns its blocks.',
        }),
      to: z
        .string({ error: keyError })
        .regex(/^[0-9a-f]{64}$/, { error: keyError })
        .optional()
        .meta({
          description:
            "The key that gets the rewards and fees of these blocks, instead of the node's own. A network without coins responds with 409 `no-coins`.",
        }),
    },
    { error: bodyError(['blocks', 'waitMs', 'requestId', 'to'], 'no body, or a JSON object such as {"blocks": 1}') },
  )
  .default({ blocks: 1 });

@ApiTags('mining')
@Controller('mine')
export class MinerController {
  readonly #requests: MineRequests;

  constructor(
    miner: MinerService,
    private readonly chain: ChainService,
    @Inject(CLOCK) clock: Clock,
  ) {
    this.#requests = new MineRequests((blocks, signal, found, to) => miner.mine(blocks, signal, found, to), clock);
  }

  @Post()
  @HttpCode(200)
  @Administers()
  @ApiOperation({
    summary: 'Mine now',
    description:
      'Mines `blocks` blocks, even without entries, and responds once all are found. Several callers take turns, block by block. ' +
      'If the caller closes the connection, mining for it stops. If idle connections are closed (proxies often do so after 60 s), set ' +
      `\`waitMs\`, and repeat the request for the missing blocks. At most ${MAX_MINE_REQUESTS} callers may wait; above that the response is 503 with Retry-After. ` +
      "If the node's own rule demands a larger block than it can fill, the response is 409 `own-rule`, with the number of `missing` entries.",
  })
  @ApiBody({ required: false })
  @ApiOkResponse({ description: 'The mined blocks', standardSchema: minedBlocksSchema })
  async mine(
    @Body({ schema: requestSchema }) request: z.infer<typeof requestSchema>,
    @Caller() caller: AbortSignal,
  ): Promise<MinedBlocks> {
    if (request.to !== undefined && this.chain.params.coins === undefined) throw noCoins();
    const nodes = await this.#requests.run(request, caller);
    return { blocks: nodes.map(({ height, hash }) => ({ index: height, hash })) };
  }
}
