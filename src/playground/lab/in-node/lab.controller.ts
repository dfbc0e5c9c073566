import { applyDecorators, Body, Controller, Delete, Get, HttpCode, Param, Post, Req, Res } from '@nestjs/common';
import { ApiBody, ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { Administers, Reads } from '../../../node/base/common/http/operation.js';
import { ClusterControls } from './cluster-controls.js';
import type { ProcessVerb } from './cluster-port.js';
import { LabNetwork } from './lab-network.js';
import { LabOrders } from './lab-orders.js';
import {
  addRequestSchema,
  chainNameSchema,
  labSchema,
  leaseId,
  leaseRequestSchema,
  limitRequestSchema,
  linkRequestSchema,
  miningRequestSchema,
  newChainRequestSchema,
  nodeIdSchema,
  pardonRequestSchema,
  partitionRequestSchema,
  processRequestSchema,
  removeRequestSchema,
  shapeRequestSchema,
  sharesRequestSchema,
  verbSchema,
  type AddRequest,
  type LabView,
  type LeaseRequest,
  type LimitRequest,
  type LinkRequest,
  type MiningRequest,
  type NewChainRequest,
  type PardonRequest,
  type PartitionRequest,
  type ProcessRequest,
  type RemoveRequest,
  type ShapeRequest,
  type SharesRequest,
} from './lab-schemas.js';
import { LabService } from './lab.service.js';
import { LeavingNode } from './leaving-node.js';

interface Documentation {
  readonly summary: string;
  readonly description?: string;
  readonly isBodyOptional?: true;
}

/** Declares a route that needs the scope `admin`, and responds with the lab's new state. */
function ChangesLab({ isBodyOptional, ...operation }: Documentation): MethodDecorator {
  return applyDecorators(
    HttpCode(200),
    Administers({ isGuarded: true }),
    ApiOperation(operation),
    ...(isBodyOptional ? [ApiBody({ required: false })] : []),
    ApiOkResponse({ description: 'The updated lab state', standardSchema: labSchema }),
  );
}

@ApiTags('lab')
@Controller('lab')
export class LabController {
  constructor(
    private readonly lab: LabService,
    private readonly orders: LabOrders,
    private readonly cluster: ClusterControls,
    private readonly network: LabNetwork,
    private readonly leaving: LeavingNode,
  ) {}

  @Get()
  @Reads()
  @ApiOperation({
    summary: 'List the active faults and the nodes of the cluster',
    description: 'Docs: docs/lab-reference.md.',
  })
  @ApiOkResponse({ description: 'The lab state', standardSchema: labSchema })
  getLab(): LabView {
    return this.lab.view();
  }

  @Post('partition')
  @ChangesLab({
    summary: 'Split the network into groups that cannot reach each other',
    description:
      'Applies to all nodes of the lab, whichever node receives the request. Nodes that are not listed form one additional group, and nodes that appear later are refused.',
  })
  partition(
    @Body({ schema: partitionRequestSchema }) request: PartitionRequest,
    @Req() caller: FastifyRequest,
  ): Promise<LabView> {
    return this.orders.partition(request, caller);
  }

  @Post('links/:id')
  @ChangesLab({ summary: "Cut this node's link with another one, or make it slow" })
  async disturb(
    @Param('id', { schema: nodeIdSchema }) id: string,
    @Body({ schema: linkRequestSchema }) request: LinkRequest,
  ): Promise<LabView> {
    await this.lab.changeLink(id, request, request.lease);
    return this.lab.view();
  }

  @Delete('links/:id')
  @ChangesLab({ summary: 'Remove the fault on this link; a partition is not affected', isBodyOptional: true })
  async mend(
    @Param('id', { schema: nodeIdSchema }) id: string,
    @Body({ schema: leaseRequestSchema }) request: LeaseRequest,
  ): Promise<LabView> {
    await this.lab.changeLink(id, undefined, request.lease);
    return this.lab.view();
  }

  @Post('shape')
  @ChangesLab({
    summary: 'Arrange the nodes in a line, a ring or a star, and delay all links',
    description:
      'Applies until POST /lab/reset or a change of chain. Responds before the new links are open. 409 `too-few-slots` if a node would exceed `network.max_peers`, and 409 `no-cluster` if `minichain cluster` does not run this node.',
  })
  async shape(@Body({ schema: shapeRequestSchema }) request: ShapeRequest): Promise<LabView> {
    await this.cluster.setShape(request);
    return this.lab.view();
  }

  @Post('mining')
  @ChangesLab({
    summary: 'Set when and how fast this node mines, or the nodes in `nodes`',
    description:
      'Applies until POST /lab/reset or a change of chain. Without a cluster, it also ends with the process. POST /mine works in every mode.',
  })
  mining(
    @Body({ schema: miningRequestSchema }) request: MiningRequest,
    @Req() caller: FastifyRequest,
  ): Promise<LabView> {
    return this.orders.setMining(request, caller);
  }

  @Post('limit')
  @ChangesLab({
    summary: 'Make this node, or the nodes in `nodes`, refuse blocks with too many entries and payments',
    description:
      'Applies until POST /lab/reset or a change of chain. Without a cluster, it also ends with the process. The node chooses its tip again at once. 409 `has-members` or `has-class` on such a network, and 409 `reorg-too-deep` if the node would have to undo more blocks than `max_reorg_depth` allows. With `nodes`: 502 `node-unreachable` if a named node is absent, and 409 `no-others` or `others-lack-limit` if the nodes cannot break away.',
  })
  limit(@Body({ schema: limitRequestSchema }) request: LimitRequest, @Req() caller: FastifyRequest): Promise<LabView> {
    return this.orders.setLimit(request, caller);
  }

  @Post('shares')
  @ChangesLab({
    summary: 'Make all nodes mine steadily, each with its share of the hash rate',
    description:
      'Applies to all nodes of the lab until POST /lab/reset. In a cluster, that includes nodes that start later.',
  })
  share(
    @Body({ schema: sharesRequestSchema }) request: SharesRequest,
    @Req() caller: FastifyRequest,
  ): Promise<LabView> {
    return this.orders.share(request, caller);
  }

  @Post('leases/:id')
  @ChangesLab({ summary: 'Extend the changes made with this lease by about 20 s' })
  renew(@Param('id', { schema: leaseId }) id: string, @Req() caller: FastifyRequest): Promise<LabView> {
    return this.orders.changeLease('renew', id, caller);
  }

  @Post('leases/:id/own')
  @ChangesLab({ summary: "Make this lease the lab's `owner`, and end the lease of the former owner" })
  ownLab(@Param('id', { schema: leaseId }) id: string, @Req() caller: FastifyRequest): Promise<LabView> {
    return this.orders.changeLease('own', id, caller);
  }

  @Post('leases/:id/end')
  @ChangesLab({ summary: 'Undo the changes made with this lease now' })
  endLease(@Param('id', { schema: leaseId }) id: string, @Req() caller: FastifyRequest): Promise<LabView> {
    return this.orders.changeLease('end', id, caller);
  }

  @Post('nodes/:id/:verb')
  @ChangesLab({
    summary: 'Kill, stop, start, pause or resume the process of a node',
    description:
      'A node that was killed or stopped stays down until it is started, or until its `lease` ends. A start also brings back a node in `cluster.stopped`. It responds when the node does, or with 409 `start-failed` and the cause. 409 `last-node` for the last running node, 409 `no-cluster` if `minichain cluster` does not run this node.',
    isBodyOptional: true,
  })
  async process(
    @Param('id', { schema: nodeIdSchema }) id: string,
    @Param('verb', { schema: verbSchema }) verb: ProcessVerb,
    @Body({ schema: processRequestSchema }) request: ProcessRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<LabView> {
    const isOwn = this.network.isOwn(id);
    await this.cluster.process(id, verb, request, isOwn);
    // If the target is this node, the call above only checked the request, and the action runs after the response has
    // been sent. If the cluster rejects the action at that point, no error is reported. The caller can see in GET /lab
    // that nothing happened.
    if (!isOwn) return this.lab.view();
    reply.raw.once('close', () => void this.cluster.process(id, verb, request).catch(() => undefined));
    return this.lab.viewAfter(verb);
  }

  @Post('add')
  @ChangesLab({
    summary: 'Start new nodes, each of which knows one address',
    description:
      'Responds when their processes have been started. The nodes stop when the cluster ends or leaves the chain, and keep their data. 409 `cannot-add` names what prevents it, 409 `not-running` if `via` is down, and 409 `no-cluster` if `minichain cluster` does not run this node.',
    isBodyOptional: true,
  })
  async addNodes(@Body({ schema: addRequestSchema }) request: AddRequest): Promise<LabView> {
    const added = await this.cluster.add(request);
    return { ...this.lab.view(), added: [...added] };
  }

  @Post('nodes/:id/remove')
  @ChangesLab({
    summary: 'Stop an added node, and delete its data',
    description:
      '409 `cannot-remove` for a node that was not added. Without `force`: 409 `not-running` if the node is down, and 409 `not-shared` if it has an entry or a payment that no other running node has.',
    isBodyOptional: true,
  })
  async removeNode(
    @Param('id', { schema: nodeIdSchema }) id: string,
    @Body({ schema: removeRequestSchema }) request: RemoveRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<LabView> {
    await this.cluster.prepareRemoval(id, request, reply.request);
    if (this.network.isOwn(id)) {
      reply.raw.once('close', () => void this.cluster.remove(id, request).catch(() => undefined));
      return this.lab.viewAfter('remove');
    }
    await this.cluster.remove(id, request);
    return this.lab.view();
  }

  @Post('leave')
  @ChangesLab({
    summary: 'Make this node refuse posts, and check that the others have its entries and payments',
    description:
      'This is the first step of POST /lab/nodes/{id}/remove. The node takes posts again after 30 s, or at once if it responds with 409 `not-shared`.',
  })
  async leave(@Req() caller: FastifyRequest): Promise<LabView> {
    await this.leaving.prepare(caller);
    return this.lab.view();
  }

  @Post('new-chain')
  @ChangesLab({
    summary: 'Restart all nodes with an empty chain',
    description:
      'The new chain is a network with its own name. Omitted rules are copied from the first chain, and the old data is kept. The nodes stop after the response; GET /network shows which chain a node is on. 409 `chain-changing` while a switch is in progress, and 409 `class-running` in a cluster with a class.',
    isBodyOptional: true,
  })
  async makeChain(
    @Body({ schema: newChainRequestSchema }) request: NewChainRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<LabView> {
    this.cluster.checkPageSurvives(reply.request);
    await this.cluster.makeChain(request);
    return this.#thenLeave(reply);
  }

  @Post('chains/:name')
  @ChangesLab({
    summary: 'Switch all nodes to another chain, or back',
    description:
      'The nodes stop after the response. 404 `unknown-chain` lists the available chains. 409 `class-running` in a cluster with a class.',
  })
  async chooseChain(
    @Param('name', { schema: chainNameSchema }) name: string,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<LabView> {
    this.cluster.checkPageSurvives(reply.request);
    await this.cluster.chooseChain(name);
    return this.#thenLeave(reply);
  }

  #thenLeave(reply: FastifyReply): LabView {
    reply.raw.once('close', () => this.cluster.leaveChain());
    return this.lab.view();
  }

  @Post('pardon')
  @ChangesLab({ summary: "Lift this node's bans on the other nodes of the lab", isBodyOptional: true })
  pardon(
    @Body({ schema: pardonRequestSchema }) request: PardonRequest,
    @Req() caller: FastifyRequest,
  ): Promise<LabView> {
    return this.lab.pardon(request, caller);
  }

  @Post('heal')
  @ChangesLab({
    summary: 'Restore all links of the network',
    description:
      'All links of all nodes are restored and dialled immediately, and their bans on each other and on other nodes of this machine are lifted. The shape, processes and mining stay as they are.',
    isBodyOptional: true,
  })
  heal(@Body({ schema: leaseRequestSchema }) request: LeaseRequest, @Req() caller: FastifyRequest): Promise<LabView> {
    return this.orders.restore('heal', request, caller);
  }

  @Post('reset')
  @ChangesLab({
    summary: 'Heal, end the shape, start all nodes, and mine as configured',
    isBodyOptional: true,
  })
  reset(@Body({ schema: leaseRequestSchema }) request: LeaseRequest, @Req() caller: FastifyRequest): Promise<LabView> {
    return this.orders.restore('reset', request, caller);
  }
}
