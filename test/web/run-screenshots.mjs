// Entry point of `npm run screenshots`. Compiles and runs screenshots.ts, which writes the pictures in docs/images.
import { compile } from '../support/compile.mjs';

const output = compile('test/web', '.screenshots');
await import(`${output}/test/web/screenshots.js`);
