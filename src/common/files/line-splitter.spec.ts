import { expect, it } from 'vitest';
import { LineSplitter } from './line-splitter.js';

it('finds the same lines for every chunk size', () => {
  const text = '\uFEFF12345678\r\n\r\né\0€\n123456789\n12345678901234567890\n';
  const input = Buffer.concat([Buffer.from(text), Buffer.of(0xff, 0x0a), Buffer.alloc(30), Buffer.from('\uFEFFlast')]);
  for (let size = 1; size <= input.length; size++) {
    const splitter = new LineSplitter(8);
    const lines = [];
    for (let at = 0; at < input.length; at += size) lines.push(...splitter.push(input.subarray(at, at + size)));
    expect([...lines, ...splitter.end()]).toEqual([
      { kind: 'text', number: 1, text: '12345678' },
      { kind: 'empty', number: 2 },
      { kind: 'text', number: 3, text: 'é\0€' },
      { kind: 'too-long', number: 4 },
      { kind: 'too-long', number: 5 },
      { kind: 'invalid-utf8', number: 6, bytes: Buffer.of(0xff) },
      { kind: 'text', number: 7, text: 'last' },
    ]);
  }
});

it('reports an endless line once, without waiting for its end', () => {
  const splitter = new LineSplitter(8);
  expect([...splitter.push(Buffer.alloc(100, 'x'))]).toEqual([{ kind: 'too-long', number: 1 }]);
  expect([...splitter.push(Buffer.alloc(100, 'x')), ...splitter.end()]).toEqual([]);
});
