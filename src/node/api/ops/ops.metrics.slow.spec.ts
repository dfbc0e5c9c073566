import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startRestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { waitFor } from '../../../../test/support/wait.js';

it('counts a health warning for as long as it lasts', async () => {
  const path = join(temporaryDirectory(), 'tokens.txt');
  writeFileSync(path, '', { mode: 0o600 });
  const rest = await startRestApp({ MINICHAIN_HTTP_WRITE_TOKENS_FILE: path });
  onTestFinished(() => rest.close());
  const count = async () => /^minichain_health_warnings\S* (\d+)$/m.exec((await rest.get('/metrics')).text)?.[1];
  expect(await count()).toBe('0');
  writeFileSync(path, 'broken');
  await waitFor('the broken file is counted', async () => (await count()) === '1');
  writeFileSync(path, '');
  await waitFor('the warning ends', async () => (await count()) === '0');
});
