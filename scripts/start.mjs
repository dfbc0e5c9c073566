// npm start: builds what has changed, then runs three nodes in this process, so that signals reach them.
import './check-node.mjs';
import { build } from './build.mjs';

await build('program', 'page', 'phone');
process.argv.splice(2, 0, 'cluster');
await import('./minichain.mjs');
