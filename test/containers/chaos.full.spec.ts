import { expect, inject, it } from 'vitest';
import { describeWithEngine, imageUnderTest } from './cluster.js';
import { runChaos } from './chaos-run.js';

const SEED = 4;

describeWithEngine('chaos', () => {
  it(`keeps the invariants through 30 seconds of random perturbations (seed ${SEED})`, async () => {
    const lines: string[] = [];
    const log = (line: string): unknown => lines.push(line);
    const report = await runChaos({ image: imageUnderTest(), run: inject('run'), seed: SEED, durationMs: 30_000, log });
    console.log(lines.join('\n'));
    expect(report.acknowledged).toBeGreaterThan(20);
    expect(Object.keys(report.perturbations).length).toBeGreaterThan(0);
  });
});
