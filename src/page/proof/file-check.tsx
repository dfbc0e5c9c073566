import { useState } from 'preact/hooks';
import type { ComponentChildren, JSX } from 'preact';
import { t } from '../model/format.js';

interface DropZoneProps {
  readonly onFile: (file: File) => void;
  readonly children: ComponentChildren;
}

export function DropZone({ onFile, children }: DropZoneProps): JSX.Element {
  const [isOver, setOver] = useState(false);
  const onDragOver = (event: DragEvent): void => {
    if (event.dataTransfer?.types.includes('Files') !== true) return;
    event.preventDefault();
    setOver(true);
  };
  const onDrop = (event: DragEvent): void => {
    event.preventDefault();
    setOver(false);
    const file = event.dataTransfer?.files[0];
    if (file !== undefined) onFile(file);
  };
  return (
    <div
      class={isOver ? 'drop-zone over' : 'drop-zone'}
      onDragOver={onDragOver}
      onDragLeave={() => setOver(false)}
      onDrop={onDrop}
    >
      {children}
    </div>
  );
}

export function FilePicker({ onFile }: { readonly onFile: (file: File) => void }): JSX.Element {
  const take = (input: HTMLInputElement): void => {
    const file = input.files?.[0];
    if (file !== undefined) onFile(file);
    // Clear the input so that the same file can be chosen again after it has been edited.
    input.value = '';
  };
  return (
    <p class="file-picker">
      <label for="proof-file">{t('proof.pick')}</label>{' '}
      <input id="proof-file" type="file" onChange={(event) => take(event.currentTarget)} />
    </p>
  );
}
