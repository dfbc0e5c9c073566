import { expect, it } from 'vitest';
import { run, serve } from '../../test/support/cli-rig.js';

it.each([
  'status --url http://me:hunter2@HOST',
  'status --url me:hunter2@HOST',
  'status --url http://hunter2@HOST',
  'status --url hunter2@HOST',
  'status --url http://HOST/hunter2@localhost',
  'status --url ftp://me:hunter2@HOST',
  'status --url http://me:a@b#hunter2@HOST',
  'status --url http://me:/hunter2@HOST',
  'status --url http://me:x/hunter2@HOST',
  'status --url http://HOST/?access_token=hunter2',
  'status http://me:hunter2@HOST',
  'status --tokn=hunter2',
  'status —token hunter2',
  'status --token hunter2\uFFFD',
  '--token=hunter2 status',
  'http://me:hunter2@HOST',
  'mine http://me:hunter2@HOST',
  'watch --node http://me:hunter2@HOST',
  'verify http://me:hunter2@HOST',
  'status --help',
])('`%s` prints no secret', async (line) => {
  const { host } = new URL(await serve({}));
  const env = { MINICHAIN_URL: `http://me:hunter2@${host}`, MINICHAIN_TOKEN: 'hunter2' };
  const { out, err } = await run(line.replace('HOST', host).split(' '), { env });
  expect(out + err).toContain('minichain');
  expect(out + err).not.toContain('hunter2');
});

it.each(['ANCHOR_CALENDARS', 'LAB_NODES', 'NETWORK_BOOTSTRAP_NODES', 'NODE_ADVERTISED_ADDRESS'])(
  'the error about a URL in %s hides its password',
  async (name) => {
    const { err } = await run(['check-config'], { env: { [`MINICHAIN_${name}`]: 'https://me:hunter2@node.invalid' } });
    expect(err).toContain('https://***@node.invalid');
  },
);
