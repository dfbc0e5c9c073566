import { signal } from '@preact/signals';
import { goTo } from '../model/route.js';

/** A file that was dropped on the page and that the proof panel has not yet picked up. */
export const droppedFile = signal<File | undefined>(undefined);

/**
 * Sends files dropped outside the drop zone to the proof panel. By default, the browser would leave the page to open
 * them.
 */
export function catchFiles(): void {
  addEventListener('dragover', (event) => {
    if (event.dataTransfer?.types.includes('Files') === true) event.preventDefault();
  });
  addEventListener('drop', (event) => {
    const file = event.dataTransfer?.files[0];
    // If the default is already prevented, the drop zone has handled the file.
    if (file === undefined || event.defaultPrevented) return;
    event.preventDefault();
    droppedFile.value = file;
    if (document.querySelector('.drop-zone') === null) goTo({ name: 'proof', id: 'file' });
  });
}
