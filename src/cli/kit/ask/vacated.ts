import type { LabView } from '../../../client/answers.js';

/**
 * Reports whether an added node has ended at `url`. Another program may listen there now, so a request with the user's
 * token must go through the relay, which knows when the node is back.
 */
export function isVacated(url: string, { cluster }: LabView): boolean {
  return cluster?.nodes.some((node) => node.url === url && node.isAdded && node.state === 'ended') ?? false;
}
