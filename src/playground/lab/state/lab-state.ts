// The lab's state is one list of settings, which LabBook owns. After every change, a node gets all its settings, and
// derives its links, its mining and its limit from nothing else. A restart, a pause or a late start therefore changes
// nothing.
import type { ShapeName } from '../../../client/lab/lab-shapes.js';
import type { LabLimit, MiningMode } from '../in-node/lab-schemas.js';
import type { Shares } from './share-of.js';

export type Groups = readonly (readonly string[])[];

export interface LinkFault {
  readonly peerId: string;
  readonly cut: boolean;
  readonly delayMs: number;
  readonly jitterMs: number;
}

export interface Shape {
  readonly name: ShapeName;
  /** The delay of each message on every link. */
  readonly delayMs: number;
}

/** A total hash rate, divided among the running nodes. Those without a share divide the remainder. */
export interface Race {
  readonly shares: Shares;
  readonly hashRate: number;
}

/** How many transactions the blocks from `fromHeight` to `toHeight` may have. */
interface SizeRule {
  readonly fromHeight: number;
  readonly toHeight?: number;
  readonly maxTransactions?: number;
  readonly minTransactions?: number;
}

export interface Limit {
  readonly view: LabLimit;
  readonly rules: readonly SizeRule[];
}

/** The type of a setting's value, by its subject. Without a setting, the node's configuration decides. */
export interface Values {
  readonly partition: Groups;
  readonly shape: Shape;
  readonly link: LinkFault;
  /** The node was killed, stopped or paused, and runs again when this setting ends. */
  readonly down: true;
  readonly mode: MiningMode;
  /** Has a `percent` if it comes from a race. A node that leaves the race keeps the rate. */
  readonly hashRate: { readonly perSecond: number | undefined; readonly percent?: number };
  /** While a node races, the book keeps its mode and its hash rate in line with its share. */
  readonly race: Race | null;
  readonly beforeRace: {
    readonly mode: MiningMode | undefined;
    readonly perSecond: number | undefined;
    readonly height: number;
  };
  /** 0 lifts the limit. */
  readonly maxPayments: number;
  readonly limit: Limit | null;
}

export type Subject = keyof Values;

export type Setting<S extends Subject = Subject> = {
  [Each in S]: {
    readonly subject: Each;
    readonly value: Values[Each];
    /** Undefined for the partition and the shape, which concern all nodes. */
    readonly nodeId?: string | undefined;
    readonly lease?: string | undefined;
    /** The time until the setting ends by itself. Only the book's clock ends it. */
    readonly msLeft?: number | undefined;
  };
}[S];

/** The lease of the lesson that uses the lab. */
export interface Owner {
  readonly lease: string;
  /** Whether somebody else has changed the links, the mining or the limits since. */
  readonly isDisturbed: boolean;
}

/** One node's part of the state. */
export interface LabState {
  /** Oldest first. For each subject, the newest counts. */
  readonly settings: readonly Setting[];
  /** While the guests of a class mine, the nodes do not. */
  readonly areGuestsMining: boolean;
  readonly owner?: Owner | undefined;
}

export function allOf<S extends Subject>(settings: readonly Setting[], subject: S): Setting<S>[] {
  return settings.filter((setting) => setting.subject === subject) as Setting<S>[];
}

export function isLinkFault({ subject }: Setting): boolean {
  return subject === 'link' || subject === 'partition';
}

export function valueOf<S extends Subject>(settings: readonly Setting[], subject: S): Values[S] | undefined {
  return allOf(settings, subject).at(-1)?.value;
}

/**
 * A node that breaks away keeps its former limit below that height. Otherwise it would switch to a branch that it has
 * refused so far, instead of leaving the chain that it shares with the others.
 */
export function limitOf(view: LabLimit, former: Limit | null | undefined): Limit {
  const { max, fromHeight, breakAway } = view;
  if (!breakAway) return { view, rules: [{ fromHeight, maxTransactions: max }] };
  const below = (former?.rules ?? [])
    .filter(({ maxTransactions }) => maxTransactions !== undefined)
    .map((rule) => ({ ...rule, toHeight: Math.min(rule.toHeight ?? Infinity, fromHeight - 1) }));
  return { view, rules: [...below, { fromHeight, toHeight: fromHeight, minTransactions: max + 1 }] };
}
