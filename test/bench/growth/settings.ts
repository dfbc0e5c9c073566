const env = process.env;

export const CASES = [
  'upgrade',
  'start',
  'first-entry',
  'proof',
  'stamp',
  'recover',
  'backup',
  'check-data',
  'reindex',
  'join',
  'sync',
  'final',
] as const;
export type Case = (typeof CASES)[number];
/** The cases that compare this build with BENCH_BASELINE. They do not use the chains of BENCH_BLOCKS. */
export const COMPARISONS: readonly Case[] = ['sync', 'final'];

/** The folder in which generated chains are kept for later runs. */
export const KEPT = env['BENCH_CHAINS'];
/** The root of another built checkout. */
export const BASELINE = env['BENCH_BASELINE'];
/** A command that limits memory and then runs its arguments by exec. Every node and command is started through it. */
export const LIMITER = env['BENCH_LIMITER']?.split(' ').filter((word) => word !== '') ?? [];

export const LENGTHS = (env['BENCH_BLOCKS'] ?? '300000,3000000')
  .split(',')
  .map((text) => {
    if (/^[1-9]\d{3,8}$/.test(text)) return Number(text);
    throw new Error(`BENCH_BLOCKS takes whole numbers from 1000, separated by commas; got "${text}"`);
  })
  .sort((one, other) => one - other);

export const WANTED = new Set(
  env['BENCH_CASES']?.split(',').map(readCase) ??
    CASES.filter((name) => BASELINE !== undefined || !COMPARISONS.includes(name)),
);

function readCase(text: string): Case {
  const name = CASES.find((one) => one === text);
  if (name === undefined) throw new Error(`BENCH_CASES has no case "${text}"; choose from ${CASES.join(', ')}`);
  if (BASELINE === undefined && COMPARISONS.includes(name)) {
    throw new Error(`the case ${name} needs BENCH_BASELINE, the folder of a built checkout to compare with`);
  }
  return name;
}
