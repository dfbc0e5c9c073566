// Entry point of `npm run test:soak`. Compiles the test into .soak/, which also receives the members' logs.
import { compile } from '../support/compile.mjs';
import { readOptions, stop } from '../support/options.mjs';

const USAGE = `npm run test:soak [-- options]
  --minutes N      how long faults continue after the upgrade; default 30
  --blocks N       length of the chain at the start; default 3000000
  --seed N         seed for the faults and the load; default: a new seed
  --image TAG      the image under test; default: build this checkout
  --old-image TAG  the image to upgrade from; default: build the last release
  --chains FOLDER  keep the generated chain here for later runs`;

const { values } = readOptions(USAGE, {
  options: {
    minutes: { type: 'string', default: '30' },
    blocks: { type: 'string', default: '3000000' },
    seed: { type: 'string', default: String(Math.floor(Math.random() * 2 ** 31)) },
    image: { type: 'string' },
    'old-image': { type: 'string' },
    chains: { type: 'string' },
  },
});

function wholeNumber(option, min, max) {
  const value = Number(values[option]);
  if (/^\d+$/.test(values[option]) && value >= min && value <= max) return value;
  return stop(`--${option} must be a whole number from ${min} to ${max}`, USAGE);
}

const options = {
  // Every verified proof is kept in memory, which limits the length of a run.
  minutes: wholeNumber('minutes', 1, 360),
  blocks: wholeNumber('blocks', 1000, 20_000_000),
  seed: wholeNumber('seed', 0, 2 ** 32 - 1),
  image: values.image,
  oldImage: values['old-image'],
  chains: values.chains,
};
const output = compile(['test/soak', 'test/bench'], '.soak');
const { soak } = await import(`${output}/test/soak/soak.js`);
process.exit((await soak({ ...options, output })) ? 0 : 1);
