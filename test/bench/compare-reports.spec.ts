import { describe, expect, it } from 'vitest';
import { compareResults, readResults, type Results } from './compare-reports.js';
import type { Row } from './report.js';

const machine = { cores: 2, processor: 'any', memoryMiB: 1024, node: 'v24.0.0' };

function results(benchmarks: Readonly<Record<string, readonly Row[]>>): Results {
  const list = Object.entries(benchmarks).map(([id, rows]) => ({ id, name: `about ${id}`, rows }));
  return { kind: 'minichain-bench', date: '2026-01-01T00:00:00.000Z', machine, benchmarks: list };
}

/** Returns the lines that contain `word`, with their columns separated by single spaces. */
function linesOf(lines: readonly string[], word: string): string[] {
  return lines.filter((line) => line.includes(word)).map((line) => line.trim().replaceAll(/ +/g, ' '));
}

describe('compareResults', () => {
  it('marks a lower rate or a longer time as worse, but not the reverse', () => {
    const of = (rate: number, ms: number): Results =>
      results({
        posts: [
          { label: 'entries', value: rate, unit: 'posts/s' },
          { label: 'wait', value: ms, unit: 'ms' },
        ],
      });
    const worse = compareResults(of(100, 10), of(80, 12));
    expect(linesOf(worse, 'entries')).toEqual(['entries 100 posts/s 80 posts/s -20.0 % WORSE']);
    expect(linesOf(worse, 'wait')).toEqual(['wait 10 ms 12 ms +20.0 % WORSE']);
    expect(linesOf(compareResults(of(80, 12), of(100, 10)), 'WORSE')).toEqual([]);
    expect(linesOf(compareResults(of(100, 10), of(95, 10.5)), 'WORSE')).toEqual([]);
  });

  it('compares ratios if there are any, and never marks a baseline as worse', () => {
    const of = (value: number, ratio: number): Results =>
      results({
        start: [
          { label: 'launch', value, unit: 'ms', ratio },
          { label: 'bare server (baseline)', value: value / ratio, unit: 'ms' },
        ],
      });
    // A slower machine: everything takes twice as long.
    expect(linesOf(compareResults(of(100, 2), of(200, 2)), 'WORSE')).toEqual([]);
    expect(linesOf(compareResults(of(100, 2), of(100, 3)), 'WORSE')).toHaveLength(1);
  });

  it('reports benchmarks and rows that appear in only one result', () => {
    const row = { label: 'wait', value: 1, unit: 'ms' };
    const lines = compareResults(
      results({ posts: [row], reorg: [row] }),
      results({ posts: [{ ...row, label: 'other' }], soak: [row] }),
    );
    expect(lines).toContain('reorg: only in the old results');
    expect(lines).toContain('soak: only in the new results');
    expect(linesOf(lines, 'wait')).toEqual(['wait 1 ms -']);
    expect(linesOf(lines, 'other')).toEqual(['other - 1 ms']);
  });
});

describe('readResults', () => {
  it.each(['', 'null', '[]', '{"kind": "minichain-bench"}', '{"benchmarks": []}'])('rejects %j', (text) => {
    expect(() => readResults(text)).toThrow(/^it (is not JSON|was not written by)/);
  });

  it('parses valid results', () => {
    const written = results({ posts: [] });
    expect(readResults(JSON.stringify(written))).toEqual(written);
  });
});
