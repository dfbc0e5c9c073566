import { describe, it } from 'vitest';
import { ManualShell, need, scripts } from './manual-shell.js';

describe.skipIf(need.isMissing)(`the README's tour${need.note}`, () => {
  const shell = new ManualShell();

  it('succeeds, and prints what the README shows', () =>
    shell.checkPage(...scripts.find(([page]) => page === 'README.md')!));
});
