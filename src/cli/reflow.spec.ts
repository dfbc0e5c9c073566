import { describe, expect, it } from 'vitest';
import { cellsOf } from './kit/output/cells.js';
import { reflow } from './reflow.js';

describe('reflow', () => {
  it('refills paragraphs regardless of their original line breaks', () => {
    const text = 'Copies the database of a node into one file. The\ncopy is\none state.\n\nNext paragraph.\n';
    expect(reflow(text, 30)).toBe(
      'Copies the database of a node\ninto one file. The copy is one\nstate.\n\nNext paragraph.\n',
    );
  });

  it('wraps the last column of a table within that column', () => {
    const row = '    data_dir   data/<node_id>  Where the chain is stored; relative to the start.';
    expect(reflow(row, 60)).toBe(
      [
        '    data_dir   data/<node_id>  Where the chain is stored;',
        '                               relative to the start.',
      ].join('\n'),
    );
  });

  it('leaves example commands, headings and short lines unchanged', () => {
    const text =
      'Examples:\n  curl -s localhost:8091/headers?from=0 >headers.json && minichain verify it\nOptions:\n  -h  help';
    expect(reflow(text, 40)).toBe(text);
  });

  it('keeps every line within the width if the words allow it', () => {
    const words = 'one two three four five six seven eight nine ten eleven twelve'.repeat(5);
    for (const width of [20, 50, 80]) {
      expect(Math.max(...reflow(words, width).split('\n').map(cellsOf))).toBeLessThanOrEqual(width);
    }
  });
});
