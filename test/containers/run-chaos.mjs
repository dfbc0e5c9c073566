// Entry point of `npm run test:chaos [-- options]`. Compiles the chaos test into .chaos/ and runs it.
import { compile } from '../support/compile.mjs';

const { main } = await import(`${compile('test/containers', '.chaos')}/test/containers/chaos.js`);
process.exit(await main(process.argv.slice(2)));
