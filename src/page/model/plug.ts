// All that the model knows of the lab and the class. main.tsx plugs them in.
import { computed, signal, type ReadonlySignal } from '@preact/signals';
import type { LabView } from '../../client/answers.js';

export type Verdict = NonNullable<LabView['refused']>[number];

export interface NodeRules {
  readonly nodeId: string;
  readonly limit: LabView['limit'];
  readonly ownRule: LabView['ownRule'];
  readonly breaches: NonNullable<LabView['breaches']>;
}

interface Plug {
  /** Whether the nodes have been partitioned into groups that cannot reach each other. */
  readonly isCut: ReadonlySignal<boolean>;
  /** The lab's nodes that the page may not have reached: those that are down, and added ones, which take time to start. */
  readonly absentNodes: ReadonlySignal<readonly { readonly nodeId: string; readonly isDown: boolean }[]>;
  /** Whether the page is moving the nodes to another chain. */
  readonly isSwitching: ReadonlySignal<boolean>;
  /** Whether the cluster says that it is moving the nodes to another chain. */
  readonly isChainStarting: ReadonlySignal<boolean>;
  /** Whether the nodes run the chain of a lesson or of the sandbox. */
  readonly isLessonChain: ReadonlySignal<boolean>;
  readonly isInSandbox: ReadonlySignal<boolean>;
  /** The blocks that each node says it has refused, by URL and oldest first. */
  readonly verdicts: ReadonlySignal<ReadonlyMap<string, readonly Verdict[]>>;
  /** Called when a node's verdicts may have changed. */
  readonly readVerdicts: (url: string, cause: 'snapshot' | 'event') => Promise<void>;
  /** Closes the panel of the cheats, which takes the place of the form for payments. */
  readonly closeCheats: () => void;
  /** The rules of the running nodes. Empty while no node has a rule of its own. */
  readonly rules: ReadonlySignal<readonly NodeRules[]>;
  /** The guests who mine for the serving node, by number, with their public names. Undefined without a class. */
  readonly guests: ReadonlySignal<ReadonlyMap<number, string | null | undefined> | undefined>;
}

const ownPlug = signal<Partial<Plug>>({});
export const plug: ReadonlySignal<Partial<Plug>> = ownPlug;

export function plugIn(parts: Partial<Plug>): void {
  ownPlug.value = parts;
}

export const guests = computed(() => plug.value.guests?.value);
export const hasClass = computed(() => guests.value !== undefined);
