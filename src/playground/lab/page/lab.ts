import { computed, effect, signal, untracked } from '@preact/signals';
import type { LabView, MiningRequest } from '../../../client/answers.js';
import { isForEachNode, labCalls } from '../../../client/lab-calls.js';
import { requestOf } from '../../../client/routes.js';
import { announce } from '../../../page/model/announce.js';
import { follow, home, HOME_URL, isCut, labChanges, nodes, urlHere } from '../../../page/model/network.js';
import { ask, curlLine, MinichainError, reasonOf, send } from '../../../page/model/rest.js';

export interface LabNode {
  readonly nodeId: string;
  readonly url: string;
  /** `running`, or what else its process is; `down` where no cluster runs it and it does not answer. */
  readonly state: NonNullable<LabView['cluster']>['nodes'][number]['state'] | 'down';
}

/** What a lab said, and when: milliseconds since the epoch, by the clock of this browser. */
type LabReading = LabView & { readonly readAtMs: number };

/** A request to the lab, which a button stands for. */
export interface LabCall {
  readonly method: string;
  readonly url: string;
  readonly body?: unknown;
  readonly lease?: string;
}

/** A lab that did not answer is asked again after so long. */
const RETRY_MS = 2_000;
/** A process that was paused takes requests and answers none. */
const ANSWER_MS = 3_000;

/** The lab of the node that the page asks, this one as long as it answers. Undefined where the lab is off. */
export const lab = signal<LabReading | undefined>(undefined);
/** The lab of each node, as far as it said: how it mines, and which of its links are slow. */
export const labs = signal<ReadonlyMap<string, LabReading>>(new Map());
export const labError = signal('');
/** The requests of the button that the reader is at. */
export const shownCalls = signal<readonly LabCall[]>([]);

/** The nodes of the cluster; without one, those that `lab.nodes` lists, as soon as they have said who they are. */
export const labNodes = computed<readonly LabNode[]>(() => {
  const { cluster } = lab.value ?? {};
  if (cluster) {
    const own = home.value?.nodeId;
    return cluster.nodes.map((node) => ({ ...node, url: node.nodeId === own ? HOME_URL : urlHere(node.url) }));
  }
  return nodes.value
    .filter(({ nodeId }) => nodeId !== '')
    .map(({ nodeId, url, link }) => ({ nodeId, url, state: link === 'down' ? 'down' : 'running' }));
});

/** Reads the lab now, and whenever a node says that something in it has changed. */
export function watchLab(): void {
  effect(() => {
    void labChanges.value;
    untracked(() => void readLab());
  });
}

const running = (): LabNode[] => labNodes.peek().filter(({ state }) => state === 'running');

/** Nodes that said that their lab is off. */
const withoutLab = new Set<string>();

/** Those that run, whether they have told yet what holds in their lab or not. */
const able = (): LabNode[] => running().filter(({ nodeId }) => !withoutLab.has(nodeId));

/** This node first, if it can answer; otherwise any other one. */
function candidates(): string[] {
  const halted = new Set(labNodes.peek().flatMap(({ url, state }) => (state === 'running' ? [] : [url])));
  const live = nodes.peek().filter(({ url, link }) => link === 'live' && !halted.has(url));
  const first = home.peek()?.link === 'down' || halted.has(HOME_URL) ? [] : [HOME_URL];
  return [...new Set([...first, ...live.map(({ url }) => url), HOME_URL])];
}

const labUrl = (): string => candidates()[0]!;

let reading: Promise<void> | undefined;
let isStale = false;
let retry: ReturnType<typeof setTimeout> | undefined;

/** One reading at a time. What changes meanwhile is read before the promise resolves. */
function readLab(): Promise<void> {
  isStale = true;
  reading ??= (async () => {
    while (isStale) {
      isStale = false;
      await readOnce();
    }
    reading = undefined;
  })();
  return reading;
}

async function readOnce(): Promise<void> {
  try {
    const answer = await askAny();
    lab.value = answer;
    isCut.value = (answer.groups?.length ?? 0) > 1;
    follow((answer.cluster?.nodes.map(({ url }) => url) ?? answer.nodes).map(urlHere));
    await Promise.all(running().map((node) => readNode(node)));
  } catch (error) {
    if (isRefusal(error) && error.status === 404) {
      lab.value = undefined;
      isCut.value = false;
    } else readLater();
  }
}

function readLater(): void {
  retry ??= setTimeout(() => {
    retry = undefined;
    void readLab();
  }, RETRY_MS);
}

/** Whether the node itself has said no. */
function isRefusal(error: unknown): error is MinichainError {
  return error instanceof MinichainError && error.status !== undefined;
}

async function askLab(url: string): Promise<LabReading> {
  return { ...(await ask(url, 'GET /lab', {}, { timeoutMs: ANSWER_MS })), readAtMs: Date.now() };
}

/** @throws as ask, where no node answers or the first one refuses. */
async function askAny(): Promise<LabReading> {
  let failure: unknown;
  for (const url of candidates()) {
    try {
      return await askLab(url);
    } catch (error) {
      if (isRefusal(error)) throw error;
      failure = error;
    }
  }
  throw failure;
}

async function readNode({ nodeId, url }: LabNode): Promise<void> {
  try {
    const answer = await askLab(url);
    withoutLab.delete(nodeId);
    labs.value = new Map(labs.peek()).set(nodeId, answer);
  } catch (error) {
    // Others keep what was known of them.
    if (!isRefusal(error)) return;
    withoutLab.add(nodeId);
    labs.value = new Map([...labs.peek()].filter(([id]) => id !== nodeId));
  }
}

const LEASE = Math.random().toString(36).slice(2);
let ticks: Worker | undefined;

/** What these set ends by itself soon after the page is gone. */
export function leased(calls: readonly LabCall[]): LabCall[] {
  return calls.map((call) => (/\/(partition|links|mining|shares)/.test(call.url) ? { ...call, lease: LEASE } : call));
}

/** From now on tells the nodes that this page is there: all, since a hidden page does not hear which of them are gone. */
export function stay(): void {
  if (ticks !== undefined) return;
  ticks = new Worker(new URL('./ticks.ts', import.meta.url), { type: 'module' });
  ticks.addEventListener('message', () => {
    for (const { url } of running())
      void send('POST', `${url}/lab/leases/${LEASE}`, undefined, false).catch(() => undefined);
  });
}

/** Ends what `stay` began. @returns whether it had. */
export function leave(): boolean {
  const wasHere = ticks !== undefined;
  ticks?.terminate();
  ticks = undefined;
  return wasHere;
}

/** Makes the requests one after the other, and says what was done, or what the lab refused. */
export async function run(done: string, calls: readonly LabCall[]): Promise<void> {
  labError.value = '';
  if (calls.some(({ lease }) => lease !== undefined)) stay();
  try {
    await performAll(calls);
    announce(done);
  } catch (error) {
    labError.value = reasonOf(error);
  }
}

/** Makes the requests one after the other, and reads what holds then. @throws MinichainError */
async function performAll(calls: readonly LabCall[]): Promise<void> {
  try {
    for (const { method, url, body, lease } of calls)
      await send(method, url, lease === undefined ? body : { ...(body as object), lease });
  } finally {
    await readLab();
  }
}

/** The same for a chapter: what it sets is for this page. @throws MinichainError */
export const perform = (calls: readonly LabCall[]): Promise<void> => performAll(leased(calls));

export function curlOf({ method, url, body }: LabCall): string {
  return curlLine(method, url, body);
}

/** The requests to this node; by default to the one that answers, or to each where that is needed. */
const callsOf = (node?: LabNode) =>
  labCalls((route, input): LabCall[] => {
    const { method, path, body } = requestOf(route, input);
    const all = node === undefined && isForEachNode(route, lab.peek()) ? able() : [node ?? { url: labUrl() }];
    return all.map(({ url }) => ({ method, url: url + path, body }));
  });

export const { disturb, heal, newChain, process, reset, steady, toChain } = callsOf();

const othersOf = (nodeId: string): string[] =>
  labNodes.peek().flatMap((node) => (node.nodeId === nodeId ? [] : [node.nodeId]));

/** Cuts one node off from all others. */
export const cutOff = (nodeId: string): LabCall[] => callsOf().partition([[nodeId], othersOf(nodeId)]);

/** Delays what this node and all others say to each other. */
export function slowAll(node: LabNode, delayMs: number): LabCall[] {
  return othersOf(node.nodeId).flatMap((other) => callsOf(node).disturb(other, { delayMs }));
}

export const setMining = (node: LabNode, settings: MiningRequest): LabCall[] => callsOf(node).setMining(settings);

export const mineOne = ({ url }: LabNode): LabCall[] => [{ method: 'POST', url: `${url}/mine` }];

/** The chain that the next start opens, where the nodes are on another one. */
export const chainBefore = computed(() => {
  const chains = lab.value?.chains ?? [];
  return chains.find(({ isCurrent }) => isCurrent)?.isFirst === false
    ? chains.find(({ isFirst }) => isFirst)
    : undefined;
});

/** Whether all nodes mine without a pause, as `steady` makes them. */
export const isSteady = computed(() => {
  const modes = labNodes.value.flatMap(({ nodeId, state }) => {
    const mode = labs.value.get(nodeId)?.mining.mode;
    return state !== 'running' || mode === undefined ? [] : [mode];
  });
  return modes.length > 0 && modes.every((mode) => mode === 'always');
});

/** Ends what `steady` began: from then on they mine only what is posted, as fast as they can. */
export function mineEntries(): LabCall[] {
  return able().flatMap((node) => setMining(node, { mode: 'entries', hashRate: 0 }));
}
