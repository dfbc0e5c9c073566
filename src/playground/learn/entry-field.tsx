import type { Signal } from '@preact/signals';
import type { JSX } from 'preact';
import { mayChoose } from './chapter-runner.js';

interface EntryFieldProps {
  readonly label: string;
  readonly text: Signal<string>;
}

export function EntryField({ label, text }: EntryFieldProps): JSX.Element {
  return (
    <label class="entry-field">
      {label}
      <input
        value={text.value}
        disabled={!mayChoose()}
        dir="auto"
        autoComplete="off"
        onInput={(event) => (text.value = event.currentTarget.value)}
      />
    </label>
  );
}
