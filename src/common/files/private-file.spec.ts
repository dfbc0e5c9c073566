import { chmodSync, chownSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { whyOpenToOthers } from './private-file.js';

function keyWithMode(mode: string): string {
  const path = join(temporaryDirectory(), 'key');
  writeFileSync(path, 'secret');
  chownSync(path, process.getuid!(), process.getgid!());
  chmodSync(path, mode);
  return path;
}

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

describe.skipIf(process.platform === 'win32')('a private file', () => {
  it.each([
    ['0600', true, true],
    ['0640', false, true],
    ['0660', false, true],
    ['0644', false, false],
    ['0662', false, false],
  ])('with permissions %s is accepted: %s, and in a pod: %s', (mode, elsewhere, inPod) => {
    const path = keyWithMode(mode);
    vi.stubEnv('KUBERNETES_SERVICE_HOST', undefined);
    expect(whyOpenToOthers(path) === undefined).toBe(elsewhere);
    vi.stubEnv('KUBERNETES_SERVICE_HOST', '10.0.0.1');
    expect(whyOpenToOthers(path) === undefined).toBe(inPod);
  });

  it('is refused in a pod if it is open to a group that the pod is not in', () => {
    vi.stubEnv('KUBERNETES_SERVICE_HOST', '10.0.0.1');
    vi.spyOn(process, 'getgroups').mockReturnValue([process.getgid!() + 1]);
    expect(whyOpenToOthers(keyWithMode('0660'))).toContain('chmod 600');
  });
});
