import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '../../../node/base/common/time/clock.js';
import { isAmong, type LabChange, type Nodes } from './lab-change.js';
import {
  allOf,
  isLinkFault,
  limitOf,
  valueOf,
  type Groups,
  type LabState,
  type Owner,
  type Setting,
  type Shape,
} from './lab-state.js';
import { SettingList, type Ending } from './setting-list.js';
import { shareOf } from './share-of.js';

/** The id under which the book keeps the settings that an added node starts with. No real node can have it. */
const NEWCOMER = '';

type Change<Kind> = Extract<LabChange, { kind: Kind }>;

/** Owns the lab's state (see lab-state.ts). A cluster has one book. A node without a cluster has its own. */
export class LabBook {
  readonly #list: SettingList;
  #nodeIds: readonly string[] = [];
  #runningIds: readonly string[] = [];
  /** The node whose guests are mining. */
  #hostId: string | undefined;
  /** Outlasts a reset and a change of chain, because a lesson begins with these. */
  #owner: Owner | undefined;

  constructor(clock: Clock, ended: (ending: Ending) => void) {
    this.#list = new SettingList(clock, (ending) => {
      if (ending.lease === this.#owner?.lease) this.#owner = undefined;
      this.#divideHashRate();
      ended(ending);
    });
  }

  get shape(): Shape {
    return valueOf(this.#list.of(NEWCOMER), 'shape') ?? { name: 'free', delayMs: 0 };
  }

  stateOf(nodeId: string): LabState {
    return { settings: this.#list.of(nodeId), areGuestsMining: this.#hostId !== undefined, owner: this.#owner };
  }

  /**
   * @param nodeIds the nodes that follow this book.
   * @param runningIds the nodes that divide a race's hash rate.
   */
  setNodes(nodeIds: readonly string[], runningIds: readonly string[]): void {
    const inherited = this.#list.of(NEWCOMER).filter(({ nodeId }) => nodeId === NEWCOMER);
    for (const nodeId of nodeIds.filter((id) => !this.#nodeIds.includes(id))) {
      for (const setting of inherited) this.#list.add({ ...setting, nodeId });
    }
    for (const nodeId of this.#nodeIds) if (!nodeIds.includes(nodeId)) this.#forget(nodeId);
    [this.#nodeIds, this.#runningIds] = [nodeIds, runningIds];
    this.#list.drop(({ subject, nodeId }) => subject === 'down' && runningIds.includes(nodeId!));
    if (!runningIds.includes(this.#hostId!)) this.#hostId = undefined;
    this.#divideHashRate();
  }

  apply(change: LabChange): void {
    const { lease } = change;
    this.#list.leases.renew(lease);
    if (this.#owner && lease !== this.#owner.lease && this.#disturbs(change))
      this.#owner = { ...this.#owner, isDisturbed: true };
    switch (change.kind) {
      case 'partition':
        return this.#list.add({ subject: 'partition', value: change.groups, lease }, change.seconds);
      case 'link':
        return this.#setLink(change);
      case 'shape':
        return this.#list.add({ subject: 'shape', value: { name: change.name, delayMs: change.delayMs }, lease });
      case 'shares':
        return this.#startRace(change);
      case 'mining':
        return this.#setMining(change);
      case 'limit':
        return this.#setLimit(change);
      case 'down':
        return this.#list.add({ subject: 'down', value: true, nodeId: change.nodeId, lease }, change.seconds);
      case 'guests':
        this.#hostId = change.hostId;
        return;
      case 'own':
        if (this.#owner?.lease !== change.lease) this.endOwner();
        this.#owner = { lease: change.lease, isDisturbed: false };
        return;
      case 'end':
        return this.#list.leases.end(change.lease);
      case 'heal':
        return void this.#list.drop(isLinkFault);
      case 'reset':
        return this.clear();
      case 'renew':
    }
  }

  /** Puts an added node into the group of the node that it knows. All nodes would refuse a node without a group. */
  place(nodeId: string, viaId: string): void {
    const join = (group: readonly string[]): readonly string[] => (group.includes(viaId) ? [...group, nodeId] : group);
    this.#list.edit((one) => (one.subject === 'partition' ? { ...one, value: one.value.map(join) } : one));
  }

  /** Ends all settings, and all leases but the owner's. */
  clear(): void {
    this.#list.leases.clear();
    this.keepOwner();
    this.#list.drop(() => true);
  }

  endOwner(): void {
    if (this.#owner !== undefined) this.#list.leases.end(this.#owner.lease);
  }

  /** Renews the owner's lease, for a time in which no node can take its renewals. */
  keepOwner(): void {
    this.#list.leases.renew(this.#owner?.lease);
  }

  stop(): void {
    this.clear();
    this.#list.leases.stop();
  }

  get #everyone(): string[] {
    return [...this.#nodeIds, NEWCOMER];
  }

  /** A later node may get the same id, and must not inherit anything. */
  #forget(nodeId: string): void {
    const without = (groups: Groups): Groups =>
      groups.map((group) => group.filter((id) => id !== nodeId)).filter((group) => group.length > 0);
    this.#list.edit((one) => {
      if (one.subject === 'partition') return { ...one, value: without(one.value) };
      if (one.subject !== 'race' || one.value === null) return one;
      return { ...one, value: { ...one.value, shares: one.value.shares.filter(([id]) => id !== nodeId) } };
    });
    this.#list.drop((one) => {
      if (one.subject === 'partition') return one.value.length < 2;
      return one.nodeId === nodeId || (one.subject === 'link' && one.value.peerId === nodeId);
    });
  }

  /** A node that is down gets its settings back, and a heal may only lift bans. */
  #disturbs({ kind }: LabChange): boolean {
    if (kind === 'heal') return this.#nodeIds.some((nodeId) => this.#list.of(nodeId).some(isLinkFault));
    return !['renew', 'own', 'end', 'down', 'guests'].includes(kind);
  }

  #setLink({ nodeId, peerId, fault, lease }: Change<'link'>): void {
    if (fault === undefined) {
      this.#list.drop((one) => one.subject === 'link' && one.nodeId === nodeId && one.value.peerId === peerId);
      return;
    }
    const { cut = false, delayMs = 0, jitterMs = 0, seconds } = fault;
    this.#list.add({ subject: 'link', value: { peerId, cut, delayMs, jitterMs }, nodeId, lease }, seconds);
  }

  #startRace({ shares, hashRate, height, lease }: Change<'shares'>): void {
    for (const nodeId of this.#everyone) {
      const settings = this.#list.of(nodeId);
      const mode = valueOf(settings, 'mode');
      const { perSecond, percent } = valueOf(settings, 'hashRate') ?? {};
      const isPausedInRace = mode === 'off' && percent !== undefined;
      if (mode !== 'always' && !isPausedInRace)
        this.#list.add({ subject: 'beforeRace', value: { mode, perSecond, height }, nodeId });
      this.#list.add({ subject: 'race', value: { shares, hashRate }, nodeId, lease });
    }
    this.#divideHashRate();
  }

  /** A node that is down gets the share that it will have when it starts. */
  #divideHashRate(among = this.#runningIds): void {
    for (const nodeId of this.#everyone) {
      const { value: race, lease } = allOf(this.#list.of(nodeId), 'race').at(-1) ?? {};
      if (!race) continue;
      const percent = shareOf(nodeId, race.shares, [...new Set([...among, nodeId])]);
      const perSecond = percent === 0 ? undefined : (race.hashRate * percent) / 100;
      this.#list.add({ subject: 'hashRate', value: { perSecond, percent }, nodeId, lease });
      this.#list.add({ subject: 'mode', value: percent === 0 ? 'off' : 'always', nodeId, lease });
    }
  }

  #setMining({ nodes, mode, hashRate, maxPayments, lease }: Change<'mining'>): void {
    if (maxPayments !== undefined) this.#set(nodes, () => ({ subject: 'maxPayments', value: maxPayments, lease }));
    if (mode === undefined && hashRate === undefined) return;
    // The rates that the nodes keep must be in proportion, also for a node that happens to be down.
    if (nodes === 'all') this.#divideHashRate(this.#nodeIds);
    // The last running nodes to leave a race take the others with them. Otherwise those would race alone when they start.
    const racers = this.#everyone.filter((id) => valueOf(this.#list.of(id), 'race'));
    const staying = racers.filter((id) => !isAmong(nodes, id));
    const endsRace = staying.length < racers.length && !staying.some((id) => this.#runningIds.includes(id));
    const leaving = endsRace && nodes !== 'all' ? [...nodes, ...staying] : nodes;
    this.#set(leaving, () => ({ subject: 'race', value: null, lease }));
    if (mode !== undefined) this.#set(leaving, () => ({ subject: 'mode', value: mode, lease }));
    if (hashRate === undefined) return;
    this.#set(leaving, () => ({ subject: 'hashRate', value: { perSecond: hashRate }, lease }));
  }

  #setLimit({ nodes, limit, lease }: Change<'limit'>): void {
    this.#set(nodes, (former) => ({
      subject: 'limit',
      value: limit && limitOf(limit, valueOf(former, 'limit')),
      lease,
    }));
  }

  /** Once every node has the same setting, added nodes get it too. */
  #set(nodes: Nodes, settingAfter: (former: readonly Setting[]) => Setting): void {
    for (const nodeId of new Set(nodes === 'all' ? this.#everyone : nodes)) {
      const setting = settingAfter(this.#list.of(nodeId));
      this.#list.add({ ...setting, nodeId });
      const hasIt = (id: string): boolean =>
        isDeepStrictEqual(allOf(this.#list.of(id), setting.subject).at(-1), { ...setting, nodeId: id });
      if (nodes !== 'all' && this.#nodeIds.every(hasIt)) this.#list.add({ ...setting, nodeId: NEWCOMER });
    }
  }
}
