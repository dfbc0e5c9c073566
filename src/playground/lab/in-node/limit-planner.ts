import { isDeepStrictEqual } from 'node:util';
import { Injectable } from '@nestjs/common';
import type { Status } from '../../../client/answers.js';
import { ABSENT_MS, isLabOff } from '../../../client/lab/lab-absence.js';
import { MinichainError } from '../../../client/minichain-error.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import { ChainService } from '../../../node/core/chain/chain.service.js';
import { planLimit, type LimitWish, type NodeWithLimit } from '../plan-limit.js';
import { isAmong, type Nodes } from '../state/lab-change.js';
import { LabNetwork, type OtherNode } from './lab-network.js';
import { httpFor, notAsked, type Caller } from './lab-nodes.js';
import { LabRules } from './lab-rules.js';
import type { LabLimit, LabView, LimitRequest } from './lab-schemas.js';

type Wish = Pick<LimitRequest, 'max' | 'breakAway' | 'fromHeight'>;

/** Reads the tips and limits of the lab's nodes, to find the one limit that all named nodes get. */
@Injectable()
export class LimitPlanner {
  constructor(
    private readonly chain: ChainService,
    private readonly rules: LabRules,
    private readonly network: LabNetwork,
  ) {}

  /** @throws HttpProblem if a named node is absent, or the nodes cannot take the limit. */
  async plan(named: Nodes, { max, breakAway, fromHeight }: Wish, caller: Caller): Promise<LabLimit | null> {
    const isNamed = ({ nodeId }: OtherNode): boolean => named !== 'all' && named.includes(nodeId);
    const asked = this.network.others.filter((node) => max !== null || isNamed(node));
    const others = await Promise.all(asked.map((node) => read(node, isNamed(node), caller)));
    if (max === null) return null;
    const own = { nodeId: this.network.ownId, height: this.chain.tip.height, limit: this.rules.view.limit };
    const nodes = [own, ...others.flat()];
    const chosen = nodes.filter(({ nodeId }) => isAmong(named, nodeId));
    const limit = { max, breakAway, fromHeight: fromHeight ?? startOf(chosen, { max, breakAway }, nodes) };
    // This node does not have the others' blocks, so it assumes that the first one under the limit breaks it.
    const { maxReorgDepth = Infinity } = this.chain.params;
    const deep = chosen.find(
      (node) => node.height - limit.fromHeight >= maxReorgDepth && !isDeepStrictEqual(node.limit, limit),
    );
    if (deep === undefined) return limit;
    const detail = `from block ${limit.fromHeight} on, this limit could make ${deep.nodeId} undo more blocks than max_reorg_depth allows (${maxReorgDepth})`;
    throw new HttpProblem(409, 'reorg-too-deep', detail);
  }
}

/** @throws HttpProblem if the chosen nodes cannot break away. */
function startOf(chosen: readonly NodeWithLimit[], wish: LimitWish, nodes: readonly NodeWithLimit[]): number {
  const chosenIds = chosen.map(({ nodeId }) => nodeId);
  const plan = planLimit(chosenIds, wish, nodes);
  if (plan.kind === 'ready') return plan.limit.fromHeight;
  if (plan.kind === 'no-others') throw new HttpProblem(409, plan.kind, 'no running node is left to break away from');
  const nodeIds = plan.nodeIds.toSorted();
  const detail = `the other nodes need a limit of ${wish.max} to break away from: first give it to ${nodeIds.join(', ')}`;
  throw new HttpProblem(409, plan.kind, detail, {}, { nodeIds, max: wish.max });
}

/**
 * Returns nothing for an absent node.
 * @throws HttpProblem if the node is named but absent, or runs with a tip that this node cannot learn.
 */
async function read({ nodeId, url, problem }: OtherNode, isNamed: boolean, caller: Caller): Promise<NodeWithLimit[]> {
  if (problem !== null) {
    if (!isNamed) return [];
    const detail = `no node was changed, because ${nodeId} is absent (${problem})`;
    throw new HttpProblem(502, 'node-unreachable', detail, {}, { nodeId });
  }
  const get = async <T>(path: string): Promise<T> =>
    (await httpFor(caller, url).json<T>('GET', path, undefined, { timeoutMs: ABSENT_MS })).body;
  try {
    const [{ height }, { limit }] = await Promise.all([get<Status>('/status'), get<LabView>('/lab')]);
    return [{ nodeId, height, limit }];
  } catch (error) {
    if (!(error instanceof MinichainError)) throw error;
    if (isLabOff(error) && !isNamed) return [];
    throw notAsked(nodeId, error);
  }
}
