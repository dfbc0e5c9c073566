import { computed, effect, signal, untracked } from '@preact/signals';
import type { LabView, LinkInput, MiningRequest } from '../../../client/answers.js';
import { Http } from '../../../client/http.js';
import { ABSENT_MS, whileResponding, whyAbsent } from '../../../client/lab-absence.js';
import { labCalls, relayUrl } from '../../../client/lab-calls.js';
import { pause } from '../../../client/retry.js';
import { requestOf } from '../../../client/routes.js';
import { announce } from '../../../page/model/announce.js';
import { t } from '../../../page/model/format.js';
import { home, HOME_URL, isCut, labChanges, nodes } from '../../../page/model/network.js';
import { request, curlLine, MinichainError, reasonOf, send } from '../../../page/model/rest.js';
import { whenVisibleAfter } from '../../../page/streams/batches.js';
import { nodeUrls, reachNodes, silentIds } from './reach-nodes.js';
import TicksWorker from './ticks.ts?worker';

export interface LabNode {
  readonly nodeId: string;
  readonly url: string;
  /** The state of the node's process, or `down` for an unresponsive node outside a cluster. */
  readonly state: NonNullable<LabView['cluster']>['nodes'][number]['state'] | 'down';
}

/** A lab's state and the time at which it was read, in milliseconds since the epoch on this browser's clock. */
type LabReading = LabView & { readonly readAtMs: number };

export interface LabCall {
  readonly method: string;
  readonly url: string;
  readonly body?: unknown;
  readonly lease?: string;
}

const RETRY_MS = 2_000;
/** How long a button stays busy for the new state. Reading it takes longer while a node is paused. */
const REFRESH_MS = 1_000;
/** Request timeout. A paused process accepts requests but never responds. */
const TIMEOUT_MS = 3_000;

/**
 * The lab state of the node that serves this page, or of another node while the serving node is unreachable. Undefined
 * if the lab is off.
 */
export const lab = signal<LabReading | undefined>(undefined);
export const hasLab = computed(() => lab.value !== undefined);
/** The last known lab state of each node, which includes its mining settings and slow links. */
export const labs = signal<ReadonlyMap<string, LabReading>>(new Map());
export const labError = signal('');
const hostProblem = signal('');
const nodesProblem = signal('');
/** Why the lab cannot be used at all, because of the page's address or the nodes' addresses. Otherwise empty. */
export const addressProblem = computed(() => hostProblem.value || nodesProblem.value);
/** Set after a button that needs a cluster was pressed without one. `command` is undefined if there is no equivalent. */
export const commandInstead = signal<{ readonly command: string | undefined } | undefined>(undefined);
/** The requests that the hovered or focused button would send. */
export const shownCalls = signal<readonly LabCall[]>([]);

/**
 * The nodes of the cluster. Without a cluster, these are the nodes listed in the setting `lab.nodes`, as far as their
 * ids are known.
 */
export const labNodes = computed<readonly LabNode[]>(() => {
  const { cluster } = lab.value ?? {};
  const urlOf = (nodeId: string): string =>
    nodeId === home.value?.nodeId ? HOME_URL : (nodeUrls.value.get(nodeId) ?? relayUrl(HOME_URL, nodeId));
  if (cluster) return cluster.nodes.map((node) => ({ ...node, url: urlOf(node.nodeId) }));
  const followed = nodes.value
    .filter(({ nodeId }) => nodeId !== '')
    .map(({ nodeId, url, link }): LabNode => ({ nodeId, url, state: link === 'down' ? 'down' : 'running' }));
  const silent = silentIds.value.map((nodeId): LabNode => ({ nodeId, url: urlOf(nodeId), state: 'down' }));
  return [...followed, ...silent].toSorted((a, b) => a.nodeId.localeCompare(b.nodeId, 'en', { numeric: true }));
});

/** Whether the page would lose the whole cluster with this node, and could not ask another node to start it again. */
export function isOnlyWayIn({ url }: LabNode): boolean {
  const isRelayed = (other: LabNode): boolean => other.url === relayUrl(HOME_URL, other.nodeId);
  return url === HOME_URL && labNodes.value.every((node) => node.url === HOME_URL || isRelayed(node));
}

/** Reads the lab state now, and again whenever a node reports a change. */
export function watchLab(): void {
  effect(() => {
    void labChanges.value;
    untracked(() => void readLab());
  });
}

const running = (): LabNode[] => labNodes.peek().filter(({ state }) => state === 'running');

const withoutLab = new Set<string>();

/** Returns the running nodes whose lab is not known to be off, including nodes that have not reported yet. */
const nodesWithLab = (): LabNode[] => running().filter(({ nodeId }) => !withoutLab.has(nodeId));

/** Returns the URLs to try, in order: the page's own node if it can respond, then the other nodes. */
function candidates(): string[] {
  const halted = new Set(labNodes.peek().flatMap(({ url, state }) => (state === 'running' ? [] : [url])));
  const live = nodes.peek().filter(({ url, link }) => link === 'live' && !halted.has(url));
  const first = home.peek()?.link === 'down' || halted.has(HOME_URL) ? [] : [HOME_URL];
  return [...new Set([...first, ...live.map(({ url }) => url), HOME_URL])];
}

const labUrl = (): string => candidates()[0]!;

let reading: Promise<void> | undefined;
let isStale = false;
let isRetryDue = false;

/**
 * Reads the lab state. If a read is already running, another read follows it, and the promise resolves only after that
 * second read.
 */
export function readLab(): Promise<void> {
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
    const state = await askAnyLab();
    // A node that has restarted may accept the host name now.
    if (lab.peek() === undefined || hostProblem.peek() !== '') await checkAddress();
    lab.value = state;
    isCut.value = (state.groups?.length ?? 0) > 1;
    // Do not wait, because finding a paused node takes seconds.
    if (state.nodeId === home.peek()?.nodeId) void reachOthers(state);
    await Promise.all(running().map((node) => readNode(node)));
  } catch (error) {
    if (isRefusal(error) && error.status === 404) {
      lab.value = undefined;
      isCut.value = false;
    } else readLater();
  }
}

let isReaching = false;

async function reachOthers(state: LabView): Promise<void> {
  if (isReaching) return;
  isReaching = true;
  try {
    if (!(await reachNodes(state))) readLater();
    nodesProblem.value = '';
  } catch (error) {
    if (isRefusal(error) && error.code === 'other-lab') nodesProblem.value = error.detail;
    readLater();
  }
  isReaching = false;
}

/** Finds out whether the node refuses changes because of the page's host name, before the reader tries one. */
async function checkAddress(): Promise<void> {
  const host = location.hostname;
  if (!host.includes('.') || host === '127.0.0.1') return;
  const error: unknown = await send('POST', `${HOME_URL}/lab/check`, undefined, false).catch((why: unknown) => why);
  const code = isRefusal(error) ? error.code : undefined;
  if (code === 'foreign-host') hostProblem.value = t('lab.foreignHost', { host });
  else hostProblem.value = code === 'cross-origin' ? t('lab.hiddenHost') : '';
}

function readLater(): void {
  if (isRetryDue) return;
  isRetryDue = true;
  whenVisibleAfter(RETRY_MS, () => {
    isRetryDue = false;
    void readLab();
  });
}

/** Reports whether the error is a response from the node rather than a network failure. */
function isRefusal(error: unknown): error is MinichainError {
  return error instanceof MinichainError && error.status !== undefined;
}

async function askLab(url: string): Promise<LabReading> {
  return { ...(await request(url, 'GET /lab', {}, { timeoutMs: TIMEOUT_MS })), readAtMs: Date.now() };
}

/**
 * Reads the lab state from the first node that responds.
 * @throws the error of `request` if no node responds, or if the first response is an error.
 */
export async function askAnyLab(): Promise<LabReading> {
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
    const state = await askLab(url);
    withoutLab.delete(nodeId);
    labs.value = new Map(labs.peek()).set(nodeId, state);
  } catch (error) {
    // After a network failure, keep the node's last known state.
    if (!isRefusal(error) || error.isTransient) return;
    withoutLab.add(nodeId);
    labs.value = new Map([...labs.peek()].filter(([id]) => id !== nodeId));
  }
}

const LEASE = Math.random().toString(36).slice(2);
let ticks: Worker | undefined;

/** Adds this page's lease to the calls, so that their effects end soon after the page is closed. */
export function leased(calls: readonly LabCall[]): LabCall[] {
  return calls.map((call) => (/\/(partition|links|mining|shares)/.test(call.url) ? { ...call, lease: LEASE } : call));
}

/**
 * Starts renewing this page's lease. Each renewal goes to every node last seen running. One node would not be enough,
 * because a page in a hidden tab does not learn when a node goes down.
 */
export function startLease(): void {
  if (ticks !== undefined) return;
  ticks = new TicksWorker();
  ticks.addEventListener('message', () => {
    for (const { url } of running())
      void send('POST', `${url}/lab/leases/${LEASE}`, undefined, false).catch(() => undefined);
  });
}

/**
 * Stops renewing this page's lease.
 * @returns whether it was being renewed.
 */
export function stopLease(): boolean {
  const wasHere = ticks !== undefined;
  ticks?.terminate();
  ticks = undefined;
  return wasHere;
}

/** Sends the requests in sequence, then announces `done`, or shows the lab's error or the nodes that were missed. */
export async function run(done: string, calls: readonly LabCall[]): Promise<void> {
  labError.value = '';
  commandInstead.value = undefined;
  if (calls.some(({ lease }) => lease !== undefined)) startLease();
  try {
    const { missed } = await sendAll(calls);
    // An absent node has already delayed the button, and would delay this read too.
    await Promise.race([readLab(), pause(missed.length === 0 ? REFRESH_MS : 0, undefined)]);
    if (missed.length === 0) announce(done);
    else labError.value = missed.join(' ');
  } catch (error) {
    const needsCluster = isRefusal(error) && error.code === 'no-cluster';
    if (needsCluster) commandInstead.value = { command: error.problem['instead'] as string | undefined };
    else labError.value = reasonOf(error);
    void readLab();
  }
}

/** The error codes for a node that is dead, paused, older or without the lab. */
const ABSENCES: ReadonlySet<string> = new Set(['unreachable', 'node-unreachable', 'timeout', 'not-found']);

interface Outcome {
  /** A sentence for each node that has not applied a request. */
  readonly missed: readonly string[];
  /** The first failure of a request whose own node is absent. */
  readonly absence: MinichainError | undefined;
}

/**
 * Sends the requests in sequence. If a node is absent, the others still get theirs.
 * @throws MinichainError if a node refuses.
 */
async function sendAll(calls: readonly LabCall[]): Promise<Outcome> {
  const missed = new Map<string, string>();
  const absent = new Map<string, MinichainError>();
  for (const { method, url, body, lease } of calls) {
    const { nodeId } = nodeAt(url);
    if (absent.has(nodeId)) continue;
    try {
      const leasedBody = lease === undefined ? body : { ...(body as object), lease };
      for (const other of (await sendToLab<Partial<LabView>>(method, url, leasedBody)).missed ?? []) {
        const node = other.nodeId ?? other.url;
        missed.set(node, t('lab.missed', { node, reason: other.reason }));
      }
    } catch (error) {
      if (!(error instanceof MinichainError) || !ABSENCES.has(error.code)) throw error;
      absent.set(nodeId, error);
      const reason = error.code === 'not-found' ? whyAbsent(error) : undefined;
      missed.set(nodeId, reason ? t('lab.missed', { node: nodeId, reason }) : t('lab.silent', { node: nodeId }));
    }
  }
  return { missed: [...missed.values()], absence: absent.values().next().value };
}

/**
 * Like `send`, but gives up once the node has not responded for `absentMs`.
 * @throws MinichainError
 */
export function sendToLab<T>(method: string, url: string, body: unknown, absentMs = ABSENT_MS): Promise<T> {
  const http = new Http(nodeAt(url).url);
  return whileResponding(
    (options) => http.json('GET', '/health/live', undefined, { ...options, timeoutMs: absentMs }),
    (cancelled) => send<T>(method, url, body, true, cancelled),
  );
}

/** Returns the node that serves a request to `url`. */
function nodeAt(url: string): Pick<LabNode, 'nodeId' | 'url'> {
  const other = labNodes.peek().find((node) => node.url !== HOME_URL && url.startsWith(`${node.url}/`));
  return other ?? { nodeId: home.peek()?.nodeId ?? HOME_URL, url: HOME_URL };
}

/**
 * Sends the requests of a tutorial chapter with this page's lease, then reads the resulting lab state.
 * @throws MinichainError
 */
export async function perform(calls: readonly LabCall[]): Promise<void> {
  try {
    const { absence } = await sendAll(leased(calls));
    if (absence !== undefined) throw absence;
  } finally {
    await readLab();
  }
}

export function curlOf({ method, url, body }: LabCall): string {
  return curlLine(method, url, body);
}

/** Returns functions that build lab requests for `node`, or else for the first node that can respond. */
const callsOf = (node?: LabNode) =>
  labCalls((route, input): LabCall[] => {
    const { method, path, body } = requestOf(route, input);
    return [{ method, url: (node?.url ?? labUrl()) + path, body }];
  });

export const { heal, newChain, process, reset, steady, toChain } = callsOf();

const othersOf = (nodeId: string): string[] =>
  labNodes.peek().flatMap((node) => (node.nodeId === nodeId ? [] : [node.nodeId]));

export const cutOff = (nodeId: string): LabCall[] => callsOf().partition([[nodeId], othersOf(nodeId)]);

export const disturbAt = (node: LabNode, other: string, fault: LinkInput): LabCall[] =>
  callsOf(node).disturb(other, fault);

/** Delays all messages between this node and the other nodes. */
export function slowAll(node: LabNode, delayMs: number): LabCall[] {
  return othersOf(node.nodeId).flatMap((other) => disturbAt(node, other, { delayMs }));
}

export const setMining = (node: LabNode, settings: MiningRequest): LabCall[] => callsOf(node).setMining(settings);

export const mineOne = ({ url }: LabNode): LabCall[] => [{ method: 'POST', url: `${url}/mine` }];

export const currentChain = computed(() => lab.value?.chains?.find(({ isCurrent }) => isCurrent));

/** The name of the chain that the lesson's chain returns to, or else of the configured one. Undefined on that chain. */
export const chainBefore = computed(() => {
  const current = currentChain.value;
  if (current?.isFirst !== false) return undefined;
  return current.lesson?.returnsTo ?? lab.value?.chains?.find(({ isFirst }) => isFirst)?.name;
});

export const hasBans = computed(() => [...labs.value.values()].some(({ banned = [] }) => banned.length > 0));

/** Whether all nodes mine continuously, which is the state that the function `steady` sets up. */
export const isSteady = computed(() => {
  const modes = labNodes.value.flatMap(({ nodeId, state }) => {
    const mode = labs.value.get(nodeId)?.mining.mode;
    return state !== 'running' || mode === undefined ? [] : [mode];
  });
  return modes.length > 0 && modes.every((mode) => mode === 'always');
});

/** Undoes `steady`: the nodes then mine only posted entries, at full speed. */
export function mineEntries(): LabCall[] {
  return nodesWithLab().flatMap((node) => setMining(node, { mode: 'entries', hashRate: 0 }));
}
