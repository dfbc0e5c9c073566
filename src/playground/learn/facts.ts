// The facts that a chapter's texts rely on. Each is read from the nodes when the lesson is about to show the text.
import { undefinedIfMissing } from '../../client/minichain-error.js';
import type { StoredBlock } from '../../client/answers.js';
import { request } from '../../page/model/rest.js';
import type { Fact } from './chapter.js';
import { branchOf, isTie, liveNodes, readBlockOf, type LiveNode, type Place } from './world.js';

type Nodes = readonly LiveNode[];

/** Each node's chain has the entry or payment, in a block that matches `place`. */
export function mined(id: string, place: Partial<Place> = {}, nodes: Nodes = liveNodes()): Fact {
  return atEach(nodes, async (node) => {
    const block = await readBlockOf(node, id);
    return (
      block !== undefined &&
      block.hash === (place.hash ?? block.hash) &&
      block.height === (place.height ?? block.height)
    );
  });
}

/** No node's chain has the entry or payment. */
export function notMined(id: string, nodes: Nodes = liveNodes()): Fact {
  return atEach(nodes, async (node) => (await readBlockOf(node, id)) === undefined);
}

/** Each node's chain has the block. */
export function followed(hash: string, nodes: Nodes = liveNodes()): Fact {
  return atEach(nodes, async (node) => isActive(await storedAt(node, hash)));
}

/** No node's chain has the block. */
export function notFollowed(hash: string, nodes: Nodes = liveNodes()): Fact {
  return atEach(nodes, async (node) => !isActive(await storedAt(node, hash)));
}

/** Some node has each of the blocks, and they compete for one height. */
export function rivals(one: string, other: string): Fact {
  return async () => {
    const [[first], [second]] = await Promise.all([copiesOf(one), copiesOf(other)]);
    return one !== other && first !== undefined && first.index === second?.index;
  };
}

/** Each of the blocks is on some node's chain, and no chain has more work than all others. */
export function tied(one: string, other: string): Fact {
  return async () => {
    const copies = await Promise.all([copiesOf(one), copiesOf(other)]);
    return copies.every((some) => some.some(isActive)) && isTie(await Promise.all(liveNodes().map(branchOf)));
  };
}

/** The node's chain ends at this height. */
export function endsAt(node: LiveNode, height: number): Fact {
  return async () => (await branchOf(node)).height === height;
}

function atEach(nodes: Nodes, holds: (node: LiveNode) => Promise<boolean>): Fact {
  return async () => nodes.length > 0 && (await Promise.all(nodes.map(holds))).every(Boolean);
}

function storedAt({ url }: LiveNode, hash: string): Promise<StoredBlock | undefined> {
  return request(url, 'GET /blocks/:id', { params: { id: hash }, query: { limit: 1 } }).catch(undefinedIfMissing);
}

async function copiesOf(hash: string): Promise<StoredBlock[]> {
  const copies = await Promise.all(liveNodes().map((node) => storedAt(node, hash)));
  return copies.filter((block) => block !== undefined);
}

function isActive(block: StoredBlock | undefined): boolean {
  return block !== undefined && block.confirmations > 0;
}
