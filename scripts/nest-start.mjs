// nest start: builds what has changed, then runs node 1 as start-node1.sh does. Nest's own output cannot run, because
// Nest builds neither the protocol, the mining kernel nor the pages. That output only tells `--watch` when to restart.
import './check-node.mjs';
import { join } from 'node:path';
import { build } from './build.mjs';

await build('program', 'page', 'phone');
process.env.MINICHAIN_LAB_STARTED_BY = 'script';
// The launcher executes these arguments again with its memory settings, so they must name it instead of this file.
process.argv.splice(1, 1, join(import.meta.dirname, 'minichain.mjs'), 'start', '--config', 'config/node1.toml');
await import('./minichain.mjs');
