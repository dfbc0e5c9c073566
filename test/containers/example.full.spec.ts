// The example imports `minichain/client`, which in Node.js is a part of the program's build.
// @build program
import { expect, it } from 'vitest';
import { startChild } from '../support/child.js';
import { describeWithEngine, imageUnderTest } from './cluster.js';

describeWithEngine('examples/testcontainers', () => {
  it('posts to one node of the image, and finds the entry on the other', async () => {
    const args = ['--test', '--test-reporter=tap', 'examples/testcontainers/two-nodes.test.mts'];
    const example = startChild(process.execPath, args, { env: { ...process.env, MINICHAIN_IMAGE: imageUnderTest() } });
    expect(await example.code, example.output).toBe(0);
    expect(example.output).toMatch(/^ok 1 - an entry posted to one node reaches the other$/m);
  });
});
