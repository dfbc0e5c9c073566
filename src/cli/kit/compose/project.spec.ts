import { describe, expect, it } from 'vitest';
import { accept, run, serve } from '../../../../test/support/cli-rig.js';

function projectAt(url: string): Record<string, string> {
  const environment = { CLI_PUBLIC_URLS: url, MINICHAIN_TOKEN: 'pa$$word' };
  return { CLONE_PROJECT: JSON.stringify({ name: 'lab', services: { cli: { image: 'minichain', environment } } }) };
}

describe('a clone that is not built', () => {
  it("sends the nodes' token to Compose's nodes only", async () => {
    const tokens: unknown[] = [];
    const url = await serve({
      'POST /blocks': (body, request) => {
        tokens.push(request.headers.authorization);
        return accept(body, request);
      },
    });
    expect((await run(['submit', 'a'], { env: projectAt(url) })).code).toBe(0);
    expect((await run(['submit', 'b', '--url', url], { env: projectAt('http://127.0.0.1:1') })).code).toBe(0);
    expect(tokens).toEqual(['Bearer pa$word', undefined]);
  });
});
