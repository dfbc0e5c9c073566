import { expect, it, onTestFinished, vi } from 'vitest';
import { accept, run, serve } from '../../../test/support/cli-rig.js';
import { MinichainClient } from '../minichain-client.js';

it('warns once for each kind of invalid key, including keys in lists', async () => {
  const url = await serve({ 'POST /blocks': accept });
  const warnings: string[] = [];
  const client = new MinichainClient(url, { onWarning: (warning) => warnings.push(warning) });
  for (const data of ['{"key":"a"}', '{"key":', '{"key":1}', '{"key":2}']) await client.submit(data);
  expect(warnings).toEqual([expect.stringContaining('without a key')]);
  await expect(client.submitAll(['{"key":["a",1]}'], { signal: AbortSignal.abort() })).rejects.toThrow('aborted');
  expect(warnings[1]).toContain('only some of its keys');
});

it('warns on the console by default, once for all clients', async () => {
  const url = await serve({ 'POST /blocks': accept });
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  await new MinichainClient(url).submit('{"key":1}');
  await new MinichainClient(url).submit('{"key":1}');
  expect(warn).toHaveBeenCalledOnce();
});

it('warns on standard error in the command line', async () => {
  const url = await serve({ 'POST /blocks': accept });
  const { code, err } = await run(['submit', '{"key":4711}', '--url', url]);
  expect([code, err]).toEqual([0, expect.stringMatching(/^minichain: warning: "key" must be/)]);
});
