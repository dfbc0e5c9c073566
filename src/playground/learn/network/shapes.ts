import type { ShapeName } from '../../../client/lab/lab-shapes.js';
import { neighboursOf } from '../../../client/lab/links.js';
import { shape } from '../../lab/page/calls.js';
import { shapeLinks } from '../../lab/page/lab.js';
import { arrange } from '../arrange.js';
import { countParts, type View } from './score.js';
import { viewWhen } from './view.js';

/** Reports whether the running nodes have exactly the shape's links, or in a free network can all reach each other. */
export function hasShape({ running, links }: View): boolean {
  const wanted = shapeLinks.peek()?.filter((ends) => ends.every((nodeId) => running.includes(nodeId)));
  if (wanted === undefined) return countParts(running, links) === 1;
  return links.length === wanted.length && wanted.every(([one, other]) => neighboursOf(links, one).includes(other));
}

/**
 * Resolves when the network has the shape.
 * @throws MinichainError, or an Error if that takes too long.
 */
export async function giveShape(name: ShapeName, delayMs: number, ended: AbortSignal): Promise<void> {
  await arrange(shape(name, delayMs));
  await viewWhen(hasShape, ended);
}
