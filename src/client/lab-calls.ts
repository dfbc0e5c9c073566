import type { LabView, LinkInput, MiningRequest, NewChainInput, ProcessInput } from './answers.js';
import type { InputOf, Route } from './routes.js';

type LabRoute = Extract<Route, `${'POST' | 'DELETE'} /lab/${string}`>;

const FOR_ALL = new Set<Route>(['POST /lab/partition', 'POST /lab/shares', 'POST /lab/heal', 'POST /lab/reset']);

/**
 * Reports whether the request must be sent to every node. That is not necessary in a cluster, where one node forwards
 * it to the others.
 */
export function isForEachNode(route: Route, lab: LabView | undefined): boolean {
  return lab?.cluster == null && FOR_ALL.has(route);
}

/**
 * Returns a function for each operation of a lab.
 * @param ask sends the request, or returns a description of it.
 */
export function labCalls<T>(ask: <R extends LabRoute>(route: R, input: InputOf<R>) => T) {
  return {
    partition: (groups: string[][], seconds?: number) => ask('POST /lab/partition', { body: { groups, seconds } }),
    /** Sets the fault of a link. An empty fault restores the link. */
    disturb: (id: string, fault: LinkInput) =>
      fault.cut || fault.delayMs || fault.jitterMs
        ? ask('POST /lab/links/:id', { params: { id }, body: fault })
        : ask('DELETE /lab/links/:id', { params: { id } }),
    heal: () => ask('POST /lab/heal', {}),
    reset: () => ask('POST /lab/reset', {}),
    /** Changes the mining settings. Omitted fields keep their values. */
    setMining: (body: MiningRequest) => ask('POST /lab/mining', { body }),
    /**
     * Makes the whole network find a block about every `seconds`.
     * @param shares percent of the hash rate, by node. Unlisted nodes share the remainder.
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
