import { expect, it, vi } from 'vitest';
import { listedWallets, namedWallets, rememberName } from './names.js';

vi.mock('../language/kept.js', () => ({ keep: () => {}, recall: () => undefined }));

it('keeps old names, and lists one again when the reader uses it', () => {
  const listed = (): string[] => listedWallets.value.map(({ name }) => name);
  for (let n = 1; n <= 13; n++) rememberName(`guest${n}`);
  expect(listed()).toContain('guest1');
  for (let n = 14; n <= 41; n++) rememberName(`guest${n}`);
  expect(namedWallets.value.map(({ name }) => name).filter((name) => !listed().includes(name))).toEqual(['guest1']);
  rememberName('guest1');
  expect(listed()).toContain('guest1');
});
