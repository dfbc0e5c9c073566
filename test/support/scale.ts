/**
 * Whether this is `npm run test:long`, which runs the attack, simulation and crash tests at full size, with new seeds
 * and one file at a time. It also checks response times under attack. All other runs use a short form with fixed seeds.
 */
export const IS_LONG = process.env['TEST_FORM'] === 'long';

/** Returns `long` in `npm run test:long`, and `short` in all other runs. */
export function scaled<T>(short: T, long: T): T {
  return IS_LONG ? long : short;
}
