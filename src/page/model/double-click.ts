// A node can respond between the two clicks of a double click, so a button's busy state does not stop the second one.

let hasWritten = false;

/** Records that the user's latest click has led to a write. */
export function noteWrite(): void {
  hasWritten = true;
}

/** Makes a double click on any button write once. */
export function ignoreDoubleWrites(): void {
  const onClick = (event: MouseEvent): void => {
    if (event.detail <= 1) hasWritten = false;
    const button = event.target instanceof Element ? event.target.closest('button') : null;
    if (!hasWritten || button === null) return;
    // Somebody who keeps clicking "Mine" wants more blocks, but nobody wants a form's content twice.
    if (event.detail > 2 && button.type !== 'submit') return;
    event.preventDefault();
    event.stopPropagation();
  };
  addEventListener('click', onClick, { capture: true });
}
