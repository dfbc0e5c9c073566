/**
 * Number of colours in the Okabe-Ito palette, which is distinguishable with any colour vision. The palette is ordered
 * so that adjacent colours contrast.
 */
export const COLOURS = 7;

/** Returns the label that identifies a class guest in blocks. The guest's real name is never written to the chain. */
export function guestLabel(number: number): string {
  return `guest ${number}`;
}

/** Returns the guest number in a coinbase's miner label, or undefined for a node. Node ids contain no spaces. */
export function guestNumber(miner: string): number | undefined {
  const digits = /^guest (\d{1,9})$/i.exec(miner)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/**
 * Returns the index of a guest's colour on the page and on the phone. Guests use the last four colours, because the
 * first nodes use the others.
 */
export function guestColour(number: number): number {
  return COLOURS - 1 - (number % 4);
}
