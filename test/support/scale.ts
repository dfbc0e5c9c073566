/**
 * `npm run test:long` runs attacks, simulations and crashes at full size, with new seeds and one file at a time, and checks
 * response times under attack. All other runs use a short form with fixed seeds.
 */
export const IS_LONG = process.env['TEST_FORM'] === 'long';

/** A number or a list for the form of this run. */
export function scaled<T>(short: T, long: T): T {
  return IS_LONG ? long : short;
}
