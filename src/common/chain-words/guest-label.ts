/**
 * Number of colours in the Okabe-Ito palette, whose colours can also be told apart by colour-blind people. The palette
 * is ordered so that adjacent colours contrast.
 */
const COLOURS = 7;

/** Returns the label that identifies a class guest in blocks. The guest's real name is never written to the chain. */
export function guestLabel(number: number): string {
  return `guest ${number}`;
}

/**
 * Returns the guest number in a coinbase's miner label, or undefined if a node mined the block. A node id cannot be
 * mistaken for a guest label, because it contains no spaces.
 */
export function guestNumber(miner: string): number | undefined {
  const digits = /^guest (\d{1,9})$/i.exec(miner)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/**
 * Returns the index of a guest's colour on the page and on the phone. Guests use the last four colours, so that they
 * differ from the first three nodes.
 */
export function guestColour(number: number): number {
  return COLOURS - 1 - (number % 4);
}
