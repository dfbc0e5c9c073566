import { signal, type ReadonlySignal } from '@preact/signals';
import { useState } from 'preact/hooks';
import type { ComponentChildren, JSX } from 'preact';
import { isChainChanging } from '../../../page/model/meant-chain.js';
import type { LabCall } from './calls.js';
import { run } from './send-calls.js';

const shown = signal<readonly LabCall[]>([]);
/** The requests that the hovered or focused button would send. */
export const shownCalls: ReadonlySignal<readonly LabCall[]> = shown;

interface ActionProps {
  /** Accessible name and tooltip, for a button whose label is short. */
  readonly name?: string;
  /**
   * Returns the requests to send. It is called as late as possible, because the requests name a node that is reachable,
   * and that can change.
   */
  readonly calls: () => readonly LabCall[];
  /** Text that is announced on success. */
  readonly done: string;
  readonly isMain?: boolean;
  readonly isDisabled?: boolean;
  /** For a toggle button, whether it is on. */
  readonly isPressed?: boolean;
  readonly children: ComponentChildren;
}

/** A lab button. While it is hovered or focused, the requests that it would send are shown as curl commands. */
export function Action({
  name,
  calls,
  done,
  isMain = false,
  isDisabled = false,
  isPressed,
  children,
}: ActionProps): JSX.Element {
  const [isBusy, setBusy] = useState(false);
  const isBlocked = isBusy || isDisabled || isChainChanging.value;
  const show = (): void => void (shown.value = calls());
  const act = async (): Promise<void> => {
    if (isBlocked) return;
    setBusy(true);
    await run(done, calls());
    setBusy(false);
  };
  return (
    <button
      type="button"
      class={isMain ? 'primary' : ''}
      aria-label={name}
      aria-pressed={isPressed}
      title={name}
      // The attribute `disabled` would take the keyboard focus away.
      aria-disabled={isBlocked}
      onPointerEnter={show}
      onFocus={show}
      onClick={() => void act()}
    >
      {children}
    </button>
  );
}
