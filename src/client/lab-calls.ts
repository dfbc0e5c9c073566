import type { LabView, LinkInput, MiningRequest, NewChainInput, ProcessInput } from './answers.js';
import type { InputOf, Route } from './routes.js';

type LabRoute = Extract<Route, `${'POST' | 'DELETE'} /lab/${string}`>;

const FOR_ALL = new Set<Route>(['POST /lab/partition', 'POST /lab/shares', 'POST /lab/heal', 'POST /lab/reset']);

/**
 * Reports whether the caller must send this request to every node itself. Some routes apply to the whole network. In a
 * cluster one request is still enough, because the node that receives it forwards it to the others.
 */
export function isForEachNode(route: Route, lab: LabView | undefined): boolean {
  return lab?.cluster == null && FOR_ALL.has(route);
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
    heal: () => ask('POST /lab/heal', {}),
    reset: () => ask('POST /lab/reset', {}),
    /** Changes the mining settings. Omitted fields keep their values. */
    setMining: (body: MiningRequest) => ask('POST /lab/mining', { body }),
    /**
     * Makes the whole network find a block about every `seconds` seconds.
     * @param shares each node's percentage of the total hash rate. Unlisted nodes share the remainder.
     */
    steady: (seconds?: number, shares: Readonly<Record<string, number>> = {}) =>
      ask('POST /lab/shares', { body: { shares, seconds } }),
    process: (id: string, verb: string, body?: ProcessInput) =>
      ask('POST /lab/nodes/:id/:verb', { params: { id, verb }, body }),
    /** Starts a new, empty chain with these rules on all nodes. The old chain is kept. */
    newChain: (body: NewChainInput = {}) => ask('POST /lab/new-chain', { body }),
    toChain: (name: string) => ask('POST /lab/chains/:name', { params: { name } }),
  };
}
