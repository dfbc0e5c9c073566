import { Injectable } from '@nestjs/common';
import type { Status } from '../../../client/answers.js';
import { ABSENT_MS, isLabOff, whyAbsent } from '../../../client/lab/lab-absence.js';
import { MinichainError } from '../../../client/minichain-error.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import { ChainService } from '../../../node/core/chain/chain.service.js';
import { planLimit, type NodeWithLimit } from '../plan-limit.js';
import type { Nodes } from '../state/lab-change.js';
import { LabNetwork, type OtherNode } from './lab-network.js';
import { httpFor, type Caller } from './lab-nodes.js';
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

  /** @throws HttpProblem if a named node is absent, or the nodes cannot break away. */
  async plan(named: Nodes, { max, breakAway, fromHeight }: Wish, caller: Caller): Promise<LabLimit | null> {
    const isNamed = ({ nodeId }: OtherNode): boolean => named !== 'all' && named.includes(nodeId);
    const others = await Promise.all(this.network.others.map((node) => read(node, isNamed(node), caller)));
    if (max === null) return null;
    if (fromHeight !== undefined) return { max, breakAway, fromHeight };
    const own = { nodeId: this.network.ownId, height: this.chain.tip.height, limit: this.rules.view.limit };
    const nodes = [own, ...others.flat()];
    const plan = planLimit(named === 'all' ? nodes.map(({ nodeId }) => nodeId) : named, { max, breakAway }, nodes);
    if (plan.kind === 'ready') return plan.limit;
    if (plan.kind === 'no-others') throw new HttpProblem(409, plan.kind, 'no running node is left to break away from');
    const nodeIds = plan.nodeIds.toSorted();
    const detail = `the other nodes need a limit of ${max} to break away from: first give it to ${nodeIds.join(', ')}`;
    throw new HttpProblem(409, plan.kind, detail, {}, { nodeIds, max });
  }
}

/**
 * Returns nothing for an absent node.
 * @throws HttpProblem instead, if the node is needed.
 */
async function read({ nodeId, url, problem }: OtherNode, isNeeded: boolean, caller: Caller): Promise<NodeWithLimit[]> {
  const absent = (reason: string, status = 502, code = 'node-unreachable'): [] => {
    if (!isNeeded) return [];
    throw new HttpProblem(status, code, `no node was changed, because ${nodeId} is absent (${reason})`, {}, { nodeId });
  };
  if (problem !== null) return absent(problem);
  const get = async <T>(path: string): Promise<T> =>
    (await httpFor(caller, url).json<T>('GET', path, undefined, { timeoutMs: ABSENT_MS })).body;
  try {
    const [{ height }, { limit }] = await Promise.all([get<Status>('/status'), get<LabView>('/lab')]);
    return [{ nodeId, height, limit }];
  } catch (error) {
    if (!(error instanceof MinichainError)) throw error;
    return isLabOff(error) ? absent(whyAbsent(error), 409, 'lab-off') : absent(error.detail);
  }
}
