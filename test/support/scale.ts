/**
 * Whether this is `npm run test:long`, which runs the attack, simulation and crash tests at full size, with a new
 * seed. The `attacks` benchmark also uses this form. Other runs are short, with fixed seeds.
 */
export const IS_LONG = process.env['TEST_FORM'] === 'long';

/** Returns `long` if `IS_LONG` is true, and `short` otherwise. */
export function scaled<T>(short: T, long: T): T {
  return IS_LONG ? long : short;
}
