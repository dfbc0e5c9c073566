import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { STATUS, begin, run, serve, serveAgain, stopServing } from '../../../test/support/cli-rig.js';
import type { Status } from '../../client/answers.js';

describe('status --wait while the node starts', () => {
  const WAITING: Status = { ...STATUS, peers: { connected: 0, known: 1, problem: null } };

  it('waits through each restart and reports it once', async () => {
    let answers = 0;
    let status = WAITING;
    const url = await serve({
      'GET /status': () => {
        answers += 1;
        return { body: status };
      },
    });
    const running = begin(['status', '--wait', '--url', url]);
    for (let restarts = 1; restarts <= 2; restarts++) {
      const before = answers;
      await vi.waitFor(() => expect(answers).toBeGreaterThan(before), { timeout: 120_000 });
      await stopServing();
      await vi.waitFor(() => expect(running.err.match(/still waiting/g)).toHaveLength(restarts), { timeout: 120_000 });
      if (restarts === 2) status = STATUS;
      await serveAgain(url);
    }
    expect([await running.code, running.out]).toEqual([0, expect.stringContaining('sync        in sync\n')]);
    expect(running.err).toMatch(/^minichain: no node reachable at .* \(connection refused\); still waiting\n$/m);
  });

  it('waits for a node that has not responded yet', async () => {
    const url = await serve({ 'GET /status': () => ({ body: STATUS }) });
    await stopServing();
    const running = begin(['status', '--wait', '--url', url]);
    await vi.waitFor(() => expect(running.err).toContain('still waiting'), { timeout: 120_000 });
    await serveAgain(url);
    expect([await running.code, running.out]).toEqual([0, expect.stringContaining('sync        in sync\n')]);
  });

  /** @returns a function that moves the command's clock forward. */
  function skippableTime(): (ms: number) => void {
    const now = performance.now.bind(performance);
    let skippedMs = 0;
    const spy = vi.spyOn(performance, 'now').mockImplementation(() => now() + skippedMs);
    onTestFinished(() => spy.mockRestore());
    return (ms) => void (skippedMs += ms);
  }

  it('gives a node time to find a peer, however long it took to start or to sync', async () => {
    const skip = skippableTime();
    const syncing: Status = { ...STATUS, sync: { ...STATUS.sync, state: 'blocks' } };
    const statuses = [WAITING, syncing, WAITING];
    const url = await serve({
      'GET /status': () => {
        const body = statuses.shift() ?? STATUS;
        if (body === syncing) skip(60_000);
        return { body };
      },
    });
    await stopServing();
    const running = begin(['status', '--wait', '--url', url]);
    await vi.waitFor(() => expect(running.err).toContain('still waiting'), { timeout: 120_000 });
    skip(16_000);
    await serveAgain(url);
    expect([await running.code, statuses]).toEqual([0, []]);
  });

  it.each([
    [null, 'start them'],
    ['seed:9091: it refused us: no free slot', 'seed:9091: it refused us: no free slot'],
  ])('gives up on a node that stays without a peer, whose problem is %s', async (problem, hint) => {
    const skip = skippableTime();
    const url = await serve({
      'GET /status': () => {
        skip(8_000);
        return { body: { ...WAITING, peers: { ...WAITING.peers, problem } } };
      },
    });
    const { code, err } = await run(['status', '--wait', '--url', url]);
    expect([code, err]).toEqual([1, expect.stringContaining(`cannot reach any of the peers it knows (1): ${hint}`)]);
  });

  it('does not wait after a permanent error', async () => {
    const url = await serve({ 'GET /status': () => ({ status: 404, body: { code: 'not-found', message: 'no' } }) });
    expect(await run(['status', '--wait', '--url', url])).toMatchObject({ code: 1, out: '' });
  });
});
