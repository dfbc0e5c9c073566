import { describe, expect, it } from 'vitest';
import { run } from '../../../../test/support/cli-rig.js';

const url = 'http://127.0.0.1:1';
const env = { CLI_PUBLIC_URLS: url, CLI_NODE_URLS: url };
const REFUSAL = 'sees only the current folder';

describe("Compose's service `cli`", () => {
  it.each([
    'submit --file ../data/result.txt',
    'submit text --key /root/key',
    'stamp /etc/group',
    `proof ${'ab'.repeat(32)} --out ../data/proof.json`,
    'verify notes/../../data/proof.json',
    'pay ../ada bob 5',
    'check-data --data-dir /data',
    'bans remove 10.0.0.1 --ca ../data/ca.pem',
  ])('refuses `%s`', async (line) => {
    expect(await run(line.split(' '), { env })).toEqual({ code: 2, out: '', err: expect.stringContaining(REFUSAL) });
  });

  it.each(['submit /text', 'verify missing.json', 'verify notes/../missing.json', 'submit --file /dev/null'])(
    'accepts `%s`',
    async (line) => {
      expect((await run(line.split(' '), { env })).err).not.toContain(REFUSAL);
    },
  );
});
