import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { TestAuthority } from '../support/certs.js';
import { startChild } from '../support/child.js';
import { freePort } from '../support/free-port.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { waitFor } from '../support/wait.js';
import { openBrowser } from './browser.js';

export const HOST = 'lab.example.org';

/** Opens a browser that finds HOST on this machine, and accepts its certificate. */
export function openBrowserForNginx(): Promise<Browser> {
  // Playwright's option to ignore certificate errors does not reach shared workers.
  return openBrowser([
    `--host-resolver-rules=MAP ${HOST} 127.0.0.1`,
    '--no-proxy-server',
    '--ignore-certificate-errors',
  ]);
}

/** Serves `upstream` with HTTPS under HOST until the test ends, and returns the URL. */
export async function startNginx(upstream: string): Promise<string> {
  const prefix = temporaryDirectory();
  const { cert, key } = await (await TestAuthority.create()).hostFiles(prefix, [HOST]);
  const port = await freePort();
  const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((use) => `${use}_temp_path ${use};`);
  const config = `daemon off; master_process off; pid nginx.pid; error_log stderr;
    events {}
    http {
      access_log off; ${temporaryPaths.join(' ')}
      server {
        listen 127.0.0.1:${port} ssl; ssl_certificate "${cert}"; ssl_certificate_key "${key}";
        location / { proxy_pass ${upstream}; proxy_set_header Host $http_host; }
      }
    }`;
  writeFileSync(join(prefix, 'nginx.conf'), config);
  const child = startChild('/usr/sbin/nginx', ['-p', prefix, '-c', 'nginx.conf', '-e', 'stderr']);
  await waitFor('nginx listens', async () => {
    if (child.process.exitCode !== null) throw new Error(child.output);
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return socket.destroy();
  });
  return `https://${HOST}:${port}`;
}
