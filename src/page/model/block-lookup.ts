import type { StoredBlock } from '../../client/answers.js';
import { home, homeUrl, nodes, type NodeState } from './node-states.js';
import { request } from './rest.js';

export interface BlockOnNode extends Pick<NodeState, 'url' | 'nodeId'> {
  readonly view: StoredBlock;
}

/**
 * Tries the home node, then the other live nodes, because a block may be known on only one side of a split.
 * @throws MinichainError with the home node's refusal, if no node has the block.
 */
export async function lookUpBlock(id: string): Promise<BlockOnNode> {
  const own = { url: homeUrl(), nodeId: home.peek()?.nodeId ?? '' };
  const others = nodes.peek().filter(({ url, link }) => url !== own.url && link === 'live');
  let refusal: unknown;
  for (const { url, nodeId } of [own, ...others]) {
    try {
      return { url, nodeId, view: await request(url, 'GET /blocks/:id', { params: { id } }) };
    } catch (error) {
      refusal ??= error;
    }
  }
  throw refusal;
}
