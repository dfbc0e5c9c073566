// The sandbox's code and texts load only when they are needed.
import { computed, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { loadTexts } from '../../page/language/language.jsx';
import { chapterAddress } from '../../page/model/route.js';

type Sandbox = typeof import('./money/sandbox.jsx').SANDBOX;

const sandbox = signal<Sandbox | undefined>(undefined);

export const isPreparingCoins = computed(() => sandbox.value?.isPreparing.value === true);

export async function loadSandbox(): Promise<Sandbox> {
  const code = async (): Promise<Sandbox> => (await import('./money/sandbox.jsx')).SANDBOX;
  [sandbox.value] = await Promise.all([code(), loadTexts('later'), loadTexts('money')]);
  return sandbox.value;
}

export function SandboxNote(): JSX.Element | null {
  const Note = sandbox.value?.Note;
  return Note === undefined || chapterAddress.value !== undefined ? null : <Note />;
}
