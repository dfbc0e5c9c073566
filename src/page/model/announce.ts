import { signal } from '@preact/signals';

/** The text of the live region that screen readers announce. */
export const announcement = signal('');

export function announce(text: string): void {
  announcement.value = text;
}
