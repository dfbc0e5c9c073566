import type { LabView, LimitInput, LinkInput, MiningRequest, NewChainInput, ProcessInput } from '../answers.js';
import type { ShapeName } from './lab-shapes.js';
import { isSameAddress } from '../http/node-url.js';
import type { InputOf, Route } from '../routes.js';

/** The changes that respond with the state of the lab. */
export type LabRoute = Exclude<Extract<Route, `${'POST' | 'DELETE'} /lab/${string}`>, 'POST /lab/cheat'>;

/** Returns the address at which the node at `url` forwards requests to another node of its lab. */
export function relayUrl(url: string, nodeId: string): string {
  return `${url}/lab/via/${encodeURIComponent(nodeId)}`;
}

/**
 * Reports whether the addresses in `lab.nodes` are valid for a caller who reaches a node at `url`. They are not if
 * they belong to a container network, or if the caller comes through a forwarded port.
 */
export function isInsideLab(url: string, { nodes }: LabView): boolean {
  return nodes.some((listed) => isSameAddress(listed, url));
}

/**
 * Returns a function for each operation of a lab.
 * @param ask is called with each operation's request, and its result is returned. It may send the request, or only
 * return a description of it.
 */
export function labCalls<T>(ask: <R extends LabRoute>(route: R, input: InputOf<R>) => T) {
  return {
    partition: (groups: string[][], seconds?: number) => ask('POST /lab/partition', { body: { groups, seconds } }),
    /**
     * Sets the simulated fault of a link between two nodes: a cut, a delay or jitter. A fault with none of these
     * restores the link.
     */
    disturb: (id: string, fault: LinkInput) =>
      fault.cut || fault.delayMs || fault.jitterMs
        ? ask('POST /lab/links/:id', { params: { id }, body: fault })
        : ask('DELETE /lab/links/:id', { params: { id } }),
    /** Allows only the links of this shape, and delays every message on them. */
    shape: (name: ShapeName, delayMs?: number) => ask('POST /lab/shape', { body: { name, delayMs } }),
    heal: () => ask('POST /lab/heal', {}),
    reset: () => ask('POST /lab/reset', {}),
    /** Changes the mining settings. Omitted fields keep their values. */
    setMining: (body: MiningRequest) => ask('POST /lab/mining', { body }),
    /** Limits the entries and payments in the blocks that the nodes follow. `max: null` ends the limit. */
    setLimit: (body: LimitInput) => ask('POST /lab/limit', { body }),
    /**
     * Makes the whole network find a block about every `seconds` seconds.
     * @param shares each node's percentage of the total hash rate. Unlisted nodes share the remainder.
     */
    steady: (seconds?: number, shares: Readonly<Record<string, number>> = {}) =>
      ask('POST /lab/shares', { body: { shares, seconds } }),
    process: (id: string, verb: string, body?: ProcessInput) =>
      ask('POST /lab/nodes/:id/:verb', { params: { id, verb }, body }),
    /** Deletes an added node and its data. */
    remove: (id: string, force?: boolean) => ask('POST /lab/nodes/:id/remove', { params: { id }, body: { force } }),
    /** Starts a new, empty chain with these rules on all nodes. The old chain is kept. */
    newChain: (body: NewChainInput = {}) => ask('POST /lab/new-chain', { body }),
    toChain: (name: string) => ask('POST /lab/chains/:name', { params: { name } }),
  };
}
