import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { TestAuthority } from '../../../../test/support/certs.js';
import { STATUS, run } from '../../../../test/support/cli-rig.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';

it('--ca accepts the root or the issuing authority, but no other authority of the same name', async () => {
  const [ours, theirs] = await Promise.all([TestAuthority.withIntermediate(), TestAuthority.withIntermediate()]);
  const server = createServer(await ours.issue('localhost'), (_request, response) => {
    response.writeHead(200, { 'content-type': 'application/json', connection: 'close' }).end(JSON.stringify(STATUS));
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `https://localhost:${(server.address() as AddressInfo).port}`;
  const path = join(temporaryDirectory(), 'ca.crt');
  const errors: string[] = [];
  for (const { cert } of [ours.authority, ours.intermediate!, theirs.intermediate!]) {
    writeFileSync(path, cert);
    errors.push((await run(['status', '--json', '--url', url, '--ca', path])).err);
  }
  expect(errors).toEqual(['', '', expect.stringContaining('authority')]);
});
