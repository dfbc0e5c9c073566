import { beforeEach, describe, expect, it, vi } from 'vitest';

const [ONE, TWO] = ['http://127.0.0.1:8091', 'http://127.0.0.1:8092'];

type Module = typeof import('./tokens.js');

describe('a token', () => {
  let module: Module;
  beforeEach(async () => {
    vi.resetModules();
    module = await import('./tokens.js');
  });

  /** Waits for the token prompt to open and returns it. */
  const question = (): Promise<NonNullable<Module['tokenQuestion']['value']>> =>
    vi.waitUntil(() => module.tokenQuestion.value, { timeout: 120_000 });

  it('is prompted for only once when two requests are rejected', async () => {
    const both = Promise.all([
      module.writeTokens.afterRefusal(ONE, { token: undefined }),
      module.writeTokens.afterRefusal(ONE, { token: undefined }),
    ]);
    const { origin, refusal, answer } = await question();
    expect([origin, refusal.token]).toEqual([ONE, undefined]);
    answer('a');
    expect(await both).toEqual(['a', 'a']);
    expect(module.tokenQuestion.value).toBeUndefined();
  });

  it('is sent to a second node only after that node has required a token', async () => {
    const first = module.writeTokens.afterRefusal(ONE, { token: undefined });
    (await question()).answer('a');
    await first;
    expect([module.writeTokens.of(ONE), module.writeTokens.of(TWO)]).toEqual(['a', undefined]);
    expect(await module.writeTokens.afterRefusal(TWO, { token: undefined })).toBe('a');
    const again = module.writeTokens.afterRefusal(TWO, { token: 'a' });
    const { origin, refusal, answer } = await question();
    expect([origin, refusal.token]).toEqual([TWO, 'a']);
    answer('b');
    expect(await again).toBe('b');
    expect([module.writeTokens.of(ONE), module.writeTokens.of(TWO)]).toEqual(['a', 'b']);
  });

  it('is forgotten if the node rejects it and the user enters no other', async () => {
    const first = module.writeTokens.afterRefusal(ONE, { token: undefined });
    (await question()).answer('wrong');
    await first;
    const second = module.writeTokens.afterRefusal(ONE, { token: 'wrong' });
    (await question()).answer(undefined);
    expect(await second).toBeUndefined();
    expect(module.writeTokens.of(ONE)).toBeUndefined();
  });

  it('is not offered to another host, and a declined read token is not asked for again', async () => {
    const first = module.readTokens.afterRefusal(ONE, { token: undefined });
    (await question()).answer('a');
    await first;
    const other = (): Promise<string | undefined> =>
      module.readTokens.afterRefusal('http://other.example', { token: undefined });
    const both = Promise.all([other(), other()]);
    (await question()).answer(undefined);
    expect(await both).toEqual([undefined, undefined]);
  });
});
