import type { TreeBlock } from '../../src/page/model/tree-block.js';

/**
 * Parses a tree from text. Each line is a chain, such as "a b c". In "a < x y", block x is a child of a. A line that
 * starts with "?3" begins with an orphan at height 3.
 */
export function tree(text: string): TreeBlock[] {
  const heights = new Map<string, number>();
  const blocks: TreeBlock[] = [];
  for (const line of text.trim().split('\n')) {
    const orphan = /^\s*\?(\d+) /.exec(line);
    const [left, right] = line.includes('<') ? line.split('<') : ['', line.replace(/^\s*\?\d+ /, '')];
    let parent = left!.trim() || 'none';
    let height = orphan ? Number(orphan[1]) - 1 : (heights.get(parent) ?? -1);
    for (const word of right!.trim().split(/\s+/)) {
      const [hash, run] = word.split('*') as [string, string?];
      height += Number(run ?? 1);
      const first = orphan !== null && blocks.every((block) => block.hash !== parent);
      blocks.push({
        hash,
        parent,
        height,
        miner: 'node-1',
        entries: 1,
        ...(run ? { run: Number(run) } : {}),
        ...(first ? { isOrphan: true } : {}),
      });
      heights.set(hash, height);
      parent = hash;
    }
  }
  return blocks;
}

export const chain = (from: number, to: number): string =>
  Array.from({ length: to - from + 1 }, (_, i) => `b${from + i}`).join(' ');
