import { expect, inject, it, onTestFinished } from 'vitest';
import { buildImage, removeImage } from '../support/docker-engine.js';
import { checkClusterInvariants } from '../support/docker-invariants.js';
import { PostStream } from '../support/docker-perturbations.js';
import { describeWithEngine, imageUnderTest, newCluster } from './cluster.js';

const NEXT_VERSION = '0.1.1-e2e';

describeWithEngine('the data in a volume', () => {
  it('survives a rolling upgrade to another image while the other nodes mine and accept entries', async () => {
    const cluster = await newCluster();
    const nodes = await cluster.startAll();
    const next = await nextImage();
    const stream = new PostStream(cluster);
    onTestFinished(() => stream.stop());
    for (const node of nodes) {
      await stream.more(20);
      expect(await node.stop()).toBe(0);
      await node.remove();
      await stream.more(20);
      await (await node.create(next)).ready();
      await cluster.meshed();
      expect((await node.status()).version).toBe(NEXT_VERSION);
    }
    await stream.stop();
    expect(await checkClusterInvariants(cluster)).toBeGreaterThan(3);
  });
});

/**
 * Builds a copy of the image under test that reports a different version. The code is the same, so the test shows only
 * that a node can be replaced while the others keep running, and that nodes with different version numbers connect. It
 * does not show that different code is compatible.
 */
async function nextImage(): Promise<string> {
  const tag = `minichain:${inject('run')}`;
  const edit = [
    "const fs = require('fs'), file = '/app/package.json', text = JSON.parse(fs.readFileSync(file))",
    `text.version = '${NEXT_VERSION}'`,
    'fs.writeFileSync(file, JSON.stringify(text))',
  ];
  buildImage(tag, `FROM ${imageUnderTest()}\nUSER root\nRUN node -e "${edit.join('; ')}"\nUSER node\n`);
  onTestFinished(() => removeImage(tag));
  return tag;
}
