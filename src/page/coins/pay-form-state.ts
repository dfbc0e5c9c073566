// The state of the payment form. It is kept outside the component so that it survives a visit to a detail view.
import { effect, signal, type ReadonlySignal } from '@preact/signals';
import { DEFAULT_FEE_CENTS } from '../../client/payments/payments.js';
import { amountText } from '../model/amount.js';
import { chainChanges } from '../model/changes.js';
import { type NodeState } from '../model/network.js';
import { plug } from '../model/plug.js';
import { beginRequest, onOtherChain } from '../ui/chain-note.jsx';
import { aboutNode, chooseForm } from '../ui/composer.jsx';
import { mine, pay, type Action, type Draft, type Field, type Outcome } from './pay-form-actions.js';

const edits = signal<Partial<Draft>>({});
/** By the node's URL, so that a silent node does not block the others. */
const actions = signal<Readonly<Record<string, Action | undefined>>>({});
const result = signal<Outcome | undefined>(undefined);
export const outcome: ReadonlySignal<Outcome | undefined> = result;

/** The default fee is formatted on each call, because the language can change. */
export function draft(): Draft {
  return { from: 'alice', to: 'bob', amount: '5', fee: amountText(DEFAULT_FEE_CENTS), ...edits.value };
}

export function edit(field: Field, text: string): void {
  edits.value = { ...edits.peek(), [field]: text };
  result.value = undefined;
}

/** Brings the form into view, with this wallet as the payer. */
export function payFrom(name: string): void {
  edit('from', name);
  chooseForm('payment');
  plug.peek().closeCheats?.();
  // Preact renders in a microtask, which those changes have queued first.
  queueMicrotask(() => {
    const form = document.querySelector<HTMLElement>('.pay-form');
    form?.scrollIntoView({ block: 'nearest' });
    // Not a field, because a phone's keyboard would cover the form.
    form?.focus();
  });
}

export function runningAt(url: string): Action | undefined {
  return actions.value[url];
}

export function isWarnedOf(action: Action): boolean {
  return result.value?.kind === 'warning' && result.value.action === action;
}

/** Resolves to the field that the reader must correct, if there is one. */
export async function run(action: Action, node: NodeState): Promise<Field | undefined> {
  if (runningAt(node.url) !== undefined) return undefined;
  const isWarned = isWarnedOf(action);
  actions.value = { ...actions.peek(), [node.url]: action };
  result.value = undefined;
  const [sent, sentEdits] = [draft(), edits.peek()];
  const noteFailure = beginRequest();
  const done = await (action === 'pay' ? pay(node, sent, isWarned) : mine(node, sent, isWarned));
  actions.value = { ...actions.peek(), [node.url]: undefined };
  // A warning about an earlier draft must not count as a warning about this one.
  if (done.kind === 'replaced' || (done.kind === 'warning' && edits.peek() !== sentEdits)) return undefined;
  if (done.kind === 'error' && done.field === undefined && !noteFailure()) return undefined;
  // Without an amount, pressing Enter once more cannot repeat the payment.
  if (done.kind === 'paid' && draft().amount === sent.amount) edit('amount', '');
  result.value = done.kind === 'error' ? { ...done, text: aboutNode(node.nodeId, done.text) } : done;
  return done.kind === 'error' ? done.field : undefined;
}

effect(() => {
  void chainChanges.value;
  // The blocks that a success refers to may be gone, but a failure remains true.
  if (result.peek()?.kind !== 'error') result.value = undefined;
});

onOtherChain(() => {
  edits.value = {};
  result.value = undefined;
});
