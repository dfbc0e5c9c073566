import { isDeepStrictEqual } from 'node:util';
import type { SettingChange } from '../lab/in-node/cluster-port.js';

type Subject = 'shares' | 'mode' | 'hashRate' | 'maxPayments' | 'limit' | 'breakAway';

interface Kept {
  /** Undefined if the change applies to all nodes, including those that are added later. */
  readonly nodeId: string | undefined;
  readonly subject: Subject;
  readonly change: SettingChange;
}

/** The subjects that decide the same thing as this one, so that the newest change among them counts. */
const RIVALS: Partial<Record<Subject, Subject>> = { mode: 'shares', hashRate: 'shares', limit: 'breakAway' };

/**
 * The changes of mining, shares and limits, oldest first. A node that starts replays those that concern it. For each
 * node and subject, the list has at most one lasting change and one with a lease.
 */
export class KeptSettings {
  #kept: Kept[] = [];

  changesFor(nodeId: string): SettingChange[] {
    return this.#keptFor(nodeId).map(({ change }) => change);
  }

  setForAll(change: SettingChange): void {
    for (const part of partsOf(change)) this.#add({ ...part, nodeId: undefined });
  }

  /** Keeps a change of one node. Once every node has the same setting, it is the lab's, and added nodes get it too. */
  setFor(nodeId: string, change: SettingChange, allIds: readonly string[]): void {
    for (const part of partsOf(change)) {
      this.#add({ ...part, nodeId });
      const isCommon = allIds.every((id) => isDeepStrictEqual(this.#newest(id, part.subject)?.change, part.change));
      if (isCommon) this.#add({ ...part, nodeId: undefined });
    }
  }

  /** Ends a race that all running nodes have left. Otherwise a node that was down meanwhile would race alone. */
  endDesertedRace(runningIds: readonly string[]): void {
    const isLeft = (shares: Kept): boolean =>
      runningIds.every((nodeId) =>
        this.#keptFor(nodeId)
          .slice(this.#keptFor(nodeId).indexOf(shares))
          .some(({ subject, change }) => subject === 'mode' && [undefined, shares.change.lease].includes(change.lease)),
      );
    this.#kept = this.#kept.filter((kept) => kept.subject !== 'shares' || !isLeft(kept));
  }

  /** Forgets the changes that were made with this lease, or all changes if no lease is given. */
  end(lease?: string): void {
    this.#kept = this.#kept.filter(({ change }) => lease !== undefined && change.lease !== lease);
  }

  #add(added: Kept): void {
    const isReplaced = ({ nodeId, subject, change }: Kept): boolean =>
      subject === added.subject &&
      (added.nodeId === undefined || added.nodeId === nodeId) &&
      (added.change.lease === undefined || change.lease !== undefined);
    this.#kept = [...this.#kept.filter((kept) => !isReplaced(kept)), added];
  }

  #keptFor(nodeId: string): Kept[] {
    return this.#kept.filter((kept) => kept.nodeId === undefined || kept.nodeId === nodeId);
  }

  #newest(nodeId: string, subject: Subject): Kept | undefined {
    return this.#keptFor(nodeId).findLast((kept) => kept.subject === subject || kept.subject === RIVALS[subject]);
  }
}

/** Splits a change of mining, because a later one may replace only some of its fields. */
function partsOf(change: SettingChange): Omit<Kept, 'nodeId'>[] {
  if (change.kind === 'shares') return [{ subject: 'shares', change }];
  if (change.kind === 'limit') return [{ subject: change.breakAway ? 'breakAway' : 'limit', change }];
  return (['mode', 'hashRate', 'maxPayments'] as const)
    .filter((subject) => change[subject] !== undefined)
    .map((subject) => ({ subject, change: { kind: 'mining', [subject]: change[subject], lease: change.lease } }));
}
