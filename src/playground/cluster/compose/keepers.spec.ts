import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { Keepers } from './keepers.js';

it.skipIf(process.platform === 'win32')(
  'the lab refuses a keeper of another version, and says that it needs an upgrade',
  async () => {
    const path = join(temporaryDirectory(), 'lab.sock');
    const print = vi.fn<(text: string) => void>();
    const keepers = new Keepers(path, ['node-1'], print);
    keepers.listen();
    const hello = { kind: 'introduce', version: '0.0.1', node: { nodeId: 'node-1', dataDir: '/data', rules: {} } };
    const socket = connect(path).resume();
    socket.write(`${JSON.stringify(hello)}\n`);
    await once(socket, 'close');

    const advice = 'needs an upgrade: run `docker compose up -d`';
    expect(print).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(advice));
    expect(() => keepers.check('node-1')).toThrow(advice);
    expect(keepers.present).toEqual([]);
  },
);
