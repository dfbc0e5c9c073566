import { describe, it } from 'vitest';
import { needOf } from '../support/programs.js';
import { ManualShell, scripts, SHELL_TOOLS } from './manual-shell.js';

const need = needOf(...SHELL_TOOLS);

describe.skipIf(need.isMissing)(`the README's tour${need.note}`, () => {
  const shell = new ManualShell();

  it('succeeds, and prints what the README shows', () =>
    shell.checkPage(...scripts.find(([page]) => page === 'README.md')!));
});
