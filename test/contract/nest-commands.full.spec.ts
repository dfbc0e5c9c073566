import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, globSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../support/free-port.js';
import { onOutput } from '../support/on-output.js';
import { needOf } from '../support/programs.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { waitFor } from '../support/wait.js';

const NEST = resolve('node_modules/@nestjs/cli/bin/nest.js');
const BUILD_MS = 180_000;
const CONTROLLER = `
  import { Controller, Get } from '@nestjs/common';
  @Controller('hello')
  export class HelloController {
    @Get()
    greet() {
      return { text: 'bonjour' };
    }
  }`;

/** Returns a clone as `npm ci` leaves it: without a build, and without generated code. */
function freshClone(): string {
  const clone = join(temporaryDirectory(), 'Meine Projekte');
  for (const path of globSync(['*.{json,yaml}', '.swcrc', 'LICENSE', 'config', 'proto', 'scripts', 'src'])) {
    cpSync(path, join(clone, path), { recursive: true, filter: (source) => basename(source) !== 'generated' });
  }
  // Each package is linked by itself, so that the build's records stay in the clone.
  mkdirSync(join(clone, 'node_modules'));
  for (const name of readdirSync('node_modules').filter((each) => each === '.bin' || !each.startsWith('.'))) {
    symlinkSync(resolve('node_modules', name), join(clone, 'node_modules', name), 'junction');
  }
  return clone;
}

// Nest finds the node with `ps` in order to stop it.
const ps = needOf('ps');

it.skipIf(ps.isMissing)(
  `\`nest start --watch\` runs node 1 in a fresh clone, and then serves a module from \`nest generate\`${ps.note}`,
  { timeout: 2 * BUILD_MS },
  async () => {
    const cwd = freshClone();
    const port = await freePort();
    const env = {
      PATH: process.env['PATH'],
      MINICHAIN_NODE_HTTP_PORT: String(port),
      MINICHAIN_NODE_P2P_PORT: '0',
      // The configured addresses may belong to the developer's own nodes.
      MINICHAIN_NETWORK_BOOTSTRAP_NODES: '',
      MINICHAIN_LAB_NODES: '',
    };
    const nest = spawn(process.execPath, [NEST, 'start', '--watch'], { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
    // The node shares these pipes, so they close only when it has ended too.
    const closed = once(nest, 'close');
    onTestFinished(async () => {
      nest.kill();
      await closed;
    });
    let output = '';
    onOutput(nest, (chunk) => (output += chunk));
    const get = async (path: string): Promise<string> => (await fetch(`http://127.0.0.1:${port}${path}`)).text();

    await waitFor('the node is up or has ended', () => /is up|The application/.test(output), BUILD_MS);
    expect(output).toContain('node-1 is up');
    expect(await get('/')).toContain('<html');
    expect(await get('/docs')).toContain('swagger-ui');

    for (const schematic of ['module', 'controller']) {
      execFileSync(process.execPath, [NEST, 'generate', schematic, 'hello'], { cwd, env });
    }
    writeFileSync(join(cwd, 'src/node/hello/hello.controller.ts'), CONTROLLER);
    await waitFor('the new route', async () => (await get('/hello')).includes('bonjour'), BUILD_MS);
  },
);
