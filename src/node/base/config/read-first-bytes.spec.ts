import { readSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { readFirstBytes } from './read-first-bytes.js';

vi.mock('node:fs', { spy: true });

/**
 * Mocks the reads from standard input. Each step is either a text that one read returns, or the code of an error that
 * it throws.
 */
function pipeGives(...steps: (string | { code: string })[]): void {
  vi.mocked(readSync).mockImplementation((_handle, buffer) => {
    const step = steps.shift() ?? '';
    if (typeof step === 'string') return (buffer as Buffer).write(step);
    throw Object.assign(new Error(step.code), step);
  });
}

it('waits while a non-blocking pipe is empty, and keeps the data already read', () => {
  pipeGives('[node]\n', { code: 'EAGAIN' }, { code: 'EAGAIN' }, 'node_id = "acme"');
  expect(readFirstBytes('-', 100).toString()).toBe('[node]\nnode_id = "acme"');
});

it('stops at the limit', () => {
  pipeGives('abc', 'def', { code: 'EIO' });
  expect(readFirstBytes('-', 5).toString()).toBe('abcde');
});

it('reports other errors', () => {
  pipeGives({ code: 'EISDIR' });
  expect(() => readFirstBytes('-', 100)).toThrow('EISDIR');
});
