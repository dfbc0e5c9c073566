import { describe, expect, it } from 'vitest';
import { BLOCK } from '../../../test/support/cli-rig.js';
import type { BlockView } from '../../client/answers.js';
import { NodeClient } from '../kit/ask/node-client.js';
import { ChainFollower } from './follow-chain.js';

const block = (name: string, parent: string): BlockView => ({
  ...BLOCK,
  index: Number(name.slice(1)),
  hash: name,
  previousHash: parent,
});

/** Builds a chain with blocks of branch a up to `fork`, and of branch `letter` above it. */
function chain(fork: number, letter: string, to: number): BlockView[] {
  const name = (height: number): string => `${height <= fork ? 'a' : letter}${height}`;
  return Array.from({ length: to + 1 }, (_, height) => block(name(height), name(height - 1)));
}

/** Creates a follower whose client serves GET /chain from `active`, and records what the follower emits. */
function follow(active: () => readonly BlockView[], shown: readonly BlockView[], start: number) {
  const emitted: string[] = [];
  const client = new NodeClient('http://127.0.0.1:1');
  client.ask = (async (_route: string, { query }: { query: { from: number; limit: number } }) => {
    const blocks = active().slice(query.from, query.from + query.limit);
    return { text: '', body: { length: active().length, tip: '', from: query.from, blocks } };
  }) as unknown as typeof client.ask;
  const listener = {
    block: ({ hash }: BlockView): unknown => emitted.push(hash),
    left: (low: number, high: number): unknown => emitted.push(`left ${low}-${high}`),
  };
  const follower = new ChainFollower(client, listener, { shown, start });
  return { follower, emitted };
}

describe('ChainFollower', () => {
  it('emits each new block once, however many were added', async () => {
    let active = chain(99, 'a', 3);
    const { follower, emitted } = follow(() => active, active, 4);
    await follower.advance();
    active = chain(9_999, 'a', 1_300);
    await follower.advance();
    await follower.advance();
    expect(emitted).toEqual(active.slice(4).map(({ hash }) => hash));
  });

  it.each([
    [5, 9, ['left 6-8', 'b6', 'b7', 'b8', 'b9']],
    [5, 6, ['left 6-8', 'b6']],
    [7, 8, ['left 8-8', 'b8']],
  ])(
    'reports the blocks that left the chain in a reorganisation from block %d to height %d',
    async (fork, to, expected) => {
      let active = chain(99, 'a', 8);
      const { follower, emitted } = follow(() => active, active, 9);
      active = chain(fork, 'b', to);
      await follower.advance();
      expect(emitted).toEqual(expected);
    },
  );

  it('restarts at the lowest remembered block if a reorganisation is deeper', async () => {
    let active = chain(99, 'a', 8);
    const { follower, emitted } = follow(() => active, active.slice(5), 9);
    active = chain(2, 'b', 9);
    await follower.advance();
    expect(emitted).toEqual(['left 5-8', 'b5', 'b6', 'b7', 'b8', 'b9']);
  });

  it('waits for a start height that does not exist yet', async () => {
    let active = chain(99, 'a', 2);
    const { follower, emitted } = follow(() => active, [], 5);
    await follower.advance();
    active = chain(99, 'a', 6);
    await follower.advance();
    expect(emitted).toEqual(['a5', 'a6']);
  });
});
