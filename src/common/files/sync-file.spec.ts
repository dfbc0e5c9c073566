import type * as fs from 'node:fs';
import { basename, join } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { writeCerts } from '../../cli/kit/certs/write-certs.js';
import { writeOut } from '../../cli/kit/files/out-file.js';

/** Records syncs and renames in order, and tracks open files. */
const disk = vi.hoisted(() => ({ steps: [] as string[], open: new Map<number, string>(), directoryFault: '' }));

vi.mock('node:fs', async (importOriginal) => {
  const real = await importOriginal<typeof fs>();
  return {
    ...real,
    openSync: (path: string, flags: string): number => {
      const handle = real.openSync(path, flags);
      disk.open.set(handle, path);
      return handle;
    },
    fsyncSync: (handle: number): void => {
      const path = disk.open.get(handle)!;
      if (disk.directoryFault !== '' && real.fstatSync(handle).isDirectory()) {
        throw Object.assign(new Error('no sync here'), { code: disk.directoryFault });
      }
      disk.steps.push(`sync ${basename(path).replace(/\d+$/, 'N')}`);
      real.fsyncSync(handle);
    },
    renameSync: (from: string, to: string): void => {
      disk.steps.push(`rename to ${basename(to)}`);
      real.renameSync(from, to);
    },
  };
});

beforeEach(() => {
  disk.steps.length = 0;
  disk.directoryFault = '';
});

describe('durability across a power failure', () => {
  it("syncs a replacement file's content before the rename, and its directory afterwards", () => {
    const directory = join(temporaryDirectory(), '.');
    writeOut(join(directory, 'proof.ots'), Buffer.from('proof'));
    const folder = `sync ${basename(directory).replace(/\d+$/, 'N')}`;
    expect(disk.steps).toEqual([
      expect.stringMatching(/^sync \.minichain-/),
      'rename to proof.ots',
      'sync proof.ots',
      folder,
    ]);
  });

  it('syncs the keys and certificates of an authority and its nodes', async () => {
    await writeCerts({ directory: temporaryDirectory(), nodeIds: ['a'], hosts: [], days: 9, nowMs: Date.now() });
    expect(disk.steps).toEqual(expect.arrayContaining(['sync ca.key', 'sync ca.crt', 'sync a.key', 'sync a.crt']));
  });
});

it('tolerates a file system that cannot sync directories, but reports an I/O error', () => {
  const path = join(temporaryDirectory(), 'file');
  disk.directoryFault = 'EINVAL';
  writeOut(path, Buffer.from('x'));
  expect(disk.steps).toContain('rename to file');
  disk.directoryFault = 'EIO';
  expect(() => writeOut(path, Buffer.from('y'))).toThrow(/cannot write .*: EIO/);
});
