import { MinichainError } from '../minichain-error.js';
import { pause } from '../http/retry.js';
import { reasonOf } from './node-report.js';
import { askNetwork, type NodeNetwork, type WalletNode } from './wallet-node.js';

/** How long a light wallet waits for slower nodes, once another node has given it what it needs. */
export const GRACE_MS = 2_000;

export interface NetworkChoice {
  /** The hash of the network's genesis block. Without it, all nodes that answer must have the same. */
  readonly genesis?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

interface ChosenNetwork extends NodeNetwork {
  /** The nodes that had not answered when the choice was made. */
  readonly silent: ReadonlySet<WalletNode>;
}

/**
 * Learns the network's rules from the nodes. Whoever chooses the rules also chooses the difficulty, so the quickest node
 * must not decide.
 * @throws MinichainError `other-network`, or `unreachable` if no node gives a usable answer.
 */
export async function chooseNetwork(
  nodes: ReadonlyMap<string, WalletNode>,
  { genesis, signal }: NetworkChoice,
): Promise<ChosenNetwork> {
  const enough = new AbortController();
  const asking = signal === undefined ? enough.signal : AbortSignal.any([signal, enough.signal]);
  const isWanted = ({ params }: NodeNetwork): boolean => params.genesis.hash === genesis?.toLowerCase();
  const networks = new Map<string, NodeNetwork>();
  const failures = new Map<string, Error>();
  const silent = new Set<WalletNode>();
  const answers = Array.from(nodes, async ([name, node]) => {
    try {
      networks.set(name, await askNetwork(node, asking));
    } catch (error) {
      failures.set(name, error as Error);
      // With a given genesis block, the first answer ends the wait, so the other nodes have had no time.
      if (asking.aborted && genesis === undefined) silent.add(node);
      return;
    }
    if ([...networks.values()].some(isWanted)) enough.abort();
    if (genesis !== undefined) return;
    void pause(GRACE_MS, asking).then(
      () => enough.abort(),
      () => undefined,
    );
  });
  await Promise.all(answers);
  enough.abort();
  signal?.throwIfAborted();

  const [first, ...others] = networks.values();
  if (first === undefined) {
    const reasons = Array.from(failures, ([name, error]) => `${name}: ${reasonOf(error)}`);
    throw new MinichainError({ code: 'unreachable', detail: `no node can be used (${reasons.join('; ')})` });
  }
  const wanted = [first, ...others].find(isWanted);
  if (wanted !== undefined) return { ...wanted, silent };
  if (genesis === undefined && others.every(({ view }) => view.genesis === first.view.genesis))
    return { ...first, silent };

  const found = Array.from(networks, ([name, { view }]) => `${name} has ${view.genesis}`).join(', ');
  const problem = genesis === undefined ? 'the nodes have different genesis blocks' : 'no node has this genesis block';
  throw new MinichainError({ code: 'other-network', detail: `${problem}: ${found}` });
}
