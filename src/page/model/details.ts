import { signal } from '@preact/signals';

const KEY = 'shows details';

/** Whether the page shows advanced details: curl commands, JSON and hash rates. Persisted in localStorage. */
export const showsDetails = signal(read());

export function switchDetails(): void {
  showsDetails.value = !showsDetails.value;
  try {
    localStorage.setItem(KEY, String(showsDetails.value));
  } catch {
    // Storage may be disabled in the browser.
  }
}

function read(): boolean {
  try {
    return localStorage.getItem(KEY) === 'true';
  } catch {
    return false;
  }
}
