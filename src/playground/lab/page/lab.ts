// The lab's state, and how the page reads it.
import { batch, computed, effect, signal, untracked, type ReadonlySignal } from '@preact/signals';
import type { LabView } from '../../../client/answers.js';
import { relayUrl } from '../../../client/lab/lab-calls.js';
import { linksOfShape } from '../../../client/lab/lab-shapes.js';
import { loadTexts } from '../../../page/language/language.jsx';
import { labChanges } from '../../../page/model/changes.js';
import { t } from '../../../page/model/format.js';
import { home, homeUrl, nodes } from '../../../page/model/network.js';
import type { NodeRules } from '../../../page/model/plug.js';
import { rereader, type Outcome } from '../../../page/model/rereader.js';
import { reasonOf, request, MinichainError, send } from '../../../page/model/rest.js';
import { forgetEndedNodes, forwardThroughHome, nodeUrls, reachNodes, silentIds } from './reach-nodes.js';
import { isRace } from './shares.js';

export interface LabNode {
  readonly nodeId: string;
  readonly url: string;
  /** The state of the node's process, or `down` for an unresponsive node outside a cluster. */
  readonly state: NonNullable<LabView['cluster']>['nodes'][number]['state'] | 'down';
}

/** A lab's state and the time at which it was read, in milliseconds since the epoch on this browser's clock. */
type LabReading = LabView & { readonly readAtMs: number };

const RETRY: Outcome = { againMs: 2_000 };
/** Request timeout. A paused process accepts requests but never responds. */
const TIMEOUT_MS = 3_000;

const ownReading = signal<LabReading | undefined>(undefined);
const readings = signal<ReadonlyMap<string, LabReading>>(new Map());

/** The lab state of the home node, or of another node while that one is paused. Undefined if the lab is off. */
export const lab: ReadonlySignal<LabReading | undefined> = ownReading;
export const hasLab = computed(() => lab.value !== undefined);
/** The last known lab state of each node, which includes its mining settings and slow links. */
export const labs: ReadonlySignal<ReadonlyMap<string, LabReading>> = readings;
const hostProblem = signal('');
const nodesProblem = signal('');
/** Why the lab cannot be used at all, because of the page's address or the nodes' addresses. Otherwise empty. */
export const addressProblem = computed(() => hostProblem.value || nodesProblem.value);

/**
 * The nodes of the cluster. Without a cluster, these are the nodes listed in the setting `lab.nodes`, as far as their
 * ids are known.
 */
export const labNodes = computed<readonly LabNode[]>(() => {
  const { cluster } = lab.value ?? {};
  const urlOf = (nodeId: string): string =>
    nodeId === home.value?.nodeId ? homeUrl() : (nodeUrls.value.get(nodeId) ?? relayUrl(homeUrl(), nodeId));
  if (cluster) return cluster.nodes.map((node) => ({ ...node, url: urlOf(node.nodeId) }));
  const followed = nodes.value
    .filter(({ nodeId }) => nodeId !== '')
    .map(({ nodeId, url, link }): LabNode => ({ nodeId, url, state: link === 'down' ? 'down' : 'running' }));
  const silent = silentIds.value.map((nodeId): LabNode => ({ nodeId, url: urlOf(nodeId), state: 'down' }));
  return [...followed, ...silent].toSorted((a, b) => a.nodeId.localeCompare(b.nodeId, 'en', { numeric: true }));
});

export const absentNodes = computed(() => {
  const addedIds = new Set(lab.value?.cluster?.nodes.flatMap(({ nodeId, isAdded }) => (isAdded ? nodeId : [])));
  return labNodes.value
    .map(({ nodeId, state }) => ({ nodeId, isDown: state !== 'running' }))
    .filter(({ nodeId, isDown }) => isDown || addedIds.has(nodeId));
});

/** The number of the cluster's nodes that are not running. Infinite without a cluster. */
export const haltedCount = computed(
  () => lab.value?.cluster?.nodes.filter(({ state }) => state !== 'running').length ?? Infinity,
);

/** Whether the page would lose the whole cluster with this node, and could not ask another node to start it again. */
export function isOnlyWayIn({ url }: LabNode): boolean {
  const isRelayed = (other: LabNode): boolean => other.url === relayUrl(homeUrl(), other.nodeId);
  const others = labNodes.value.filter((node) => node.url !== url);
  const running = others.filter(({ state }) => state === 'running');
  return url === homeUrl() && (running.length > 0 ? running : others).every(isRelayed);
}

/** Reads the lab state now, and again whenever a node reports a change. */
export function watchLab(): void {
  effect(() => {
    void homeUrl();
    untracked(forwardThroughHome);
  });
  effect(() => {
    void labChanges.value;
    untracked(() => void readLab());
  });
  const downCount = computed(() => nodes.value.filter(({ link }) => link === 'down').length);
  effect(() => {
    if (downCount.value > 0) untracked(() => void reachOthers());
  });
}

export const runningNodes = (): LabNode[] => labNodes.peek().filter(({ state }) => state === 'running');

/** Returns the URLs to try, in order: the home node if it can respond, then the other nodes. */
function candidates(): string[] {
  const halted = new Set(labNodes.peek().flatMap(({ url, state }) => (state === 'running' ? [] : [url])));
  const live = nodes.peek().filter(({ url, link }) => link === 'live' && !halted.has(url));
  const first = home.peek()?.link === 'down' || halted.has(homeUrl()) ? [] : [homeUrl()];
  return [...new Set([...first, ...live.map(({ url }) => url), homeUrl()])];
}

/** Returns the first node that can respond. */
export const labUrl = (): string => candidates()[0]!;

/** Reads the lab state. The promise resolves only after a read that began after this call. */
export const readLab = rereader(readOnce);

async function readOnce(): Promise<Outcome> {
  try {
    const state = await askAnyLab();
    // A node that has restarted may accept the host name now.
    if (lab.peek() === undefined || hostProblem.peek() !== '') await checkAddress();
    batch(() => {
      ownReading.value = state;
      forgetEndedNodes(state);
      forgetEndedReadings(state);
    });
    // Do not wait, because finding a paused node takes seconds.
    void reachOthers();
    const areRead = await Promise.all(runningNodes().map((node) => readNode(node)));
    if (!areRead.every(Boolean)) return RETRY;
  } catch (error) {
    if (!isRefusal(error) || error.status !== 404) return RETRY;
    ownReading.value = undefined;
  }
  return {};
}

function forgetEndedReadings({ cluster, isLabDown }: LabView): void {
  if (cluster === null && !isLabDown) return;
  const isListed = (id: string): boolean => labNodes.peek().some(({ nodeId }) => nodeId === id);
  const kept = [...labs.peek()].filter(([id]) => isListed(id));
  if (kept.length < labs.peek().size) readings.value = new Map(kept);
}

const reachOthers = rereader(async () => {
  const state = lab.peek();
  if (state === undefined || state.nodeId !== home.peek()?.nodeId) return {};
  try {
    const outcome = await reachNodes(state);
    nodesProblem.value = '';
    return outcome;
  } catch (error) {
    if (isRefusal(error) && error.code === 'other-lab') nodesProblem.value = reasonOf(error);
    return RETRY;
  }
});

/** Finds out whether the node refuses changes because of the page's host name, before the reader tries one. */
async function checkAddress(): Promise<void> {
  const host = location.hostname;
  if (!host.includes('.') || host === '127.0.0.1') return;
  const error: unknown = await send(homeUrl(), 'POST /lab/check', {}, { isBackground: true }).catch(
    (why: unknown) => why,
  );
  const code = isRefusal(error) ? error.code : undefined;
  hostProblem.value = code === 'cross-origin' ? t('lab.hiddenHost') : '';
}

/** Reports whether the error is a response from the node rather than a network failure. */
export function isRefusal(error: unknown): error is MinichainError {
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

/** @returns false if the read must be repeated. */
async function readNode({ nodeId, url }: LabNode): Promise<boolean> {
  try {
    const state = await askLab(url);
    // The words for rules are not among the texts of the first view.
    if (state.limit !== undefined || state.ownRule !== undefined) await loadTexts('later');
    // The node may have ended meanwhile.
    if (!labNodes.peek().some((node) => node.nodeId === nodeId)) return true;
    readings.value = new Map(labs.peek()).set(nodeId, state);
  } catch (error) {
    if (!isRefusal(error) || error.isTransient) return false;
    readings.value = new Map([...labs.peek()].filter(([id]) => id !== nodeId));
  }
  return true;
}

export const currentChain = computed(() => lab.value?.chains?.find(({ isCurrent }) => isCurrent));

let lastChain = currentChain.peek();
/** Like `currentChain`, but keeps its value while the lab is down. The nodes cannot change chains meanwhile. */
export const lastKnownChain = computed(() => (lastChain = lab.value?.isLabDown ? lastChain : currentChain.value));

/** The links that the lab's shape allows, or undefined if discovery decides. */
export const shapeLinks = computed(() => {
  const { shape, cluster } = lab.value ?? {};
  return shape && linksOfShape(shape.name, cluster?.nodes.map(({ nodeId }) => nodeId) ?? []);
});

export const hasGroups = computed(() => (lab.value?.groups?.length ?? 0) > 1);

export const hasBans = computed(() => [...labs.value.values()].some(({ banned = [] }) => banned.length > 0));

/** The mining settings of the running nodes, by node id. */
export const miningSettings = computed(() => {
  const known = labNodes.value.flatMap(({ nodeId, state }) => {
    const mining = labs.value.get(nodeId)?.mining;
    return state === 'running' && mining !== undefined ? [[nodeId, mining] as const] : [];
  });
  return new Map(known);
});

export const rules = computed((): NodeRules[] => {
  const all = labNodes.value.flatMap(({ nodeId, state }) => {
    const { limit, ownRule, breaches = [] } = labs.value.get(nodeId) ?? {};
    return state === 'running' ? [{ nodeId, limit, ownRule, breaches }] : [];
  });
  return all.some(({ limit, ownRule }) => limit !== undefined || ownRule !== undefined) ? all : [];
});

export const isRacing = computed(() => isRace([...miningSettings.value.values()]));
