/**
 * `npm run test:long` runs attacks, simulations and crashes at full size, with new seeds and one file at a time, and checks
 * response times under attack. All other runs use a short form with fixed seeds.
 */
export const IS_LONG = process.env['TEST_FORM'] === 'long';

/** Returns `long` in `npm run test:long`, and `short` in all other runs. */
export function scaled<T>(short: T, long: T): T {
  return IS_LONG ? long : short;
}
