import { describe, expect, it } from 'vitest';
import { STATUS, accept, run, serve } from '../../../test/support/cli-rig.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';

describe('a second input is never dropped', () => {
  it.each([
    'submit --file a --file b',
    'submit x --signature a --signature b',
    'sign --key k --file a --file b',
    'verify p --data a --data b',
    'verify p --members a --members b',
    'verify p --members a --signers b',
  ])('rejects %s', async (line) => {
    expect(await run(line.split(' '))).toMatchObject({ code: 2, err: expect.stringMatching(/one (file|list)/) });
  });

  it('certs accepts --nodes several times', async () => {
    const { out } = await run(['certs', '--out', temporaryDirectory(), '--nodes', 'a', '--nodes', 'b', '--json']);
    expect(JSON.parse(out).nodes).toMatchObject([{ nodeId: 'a' }, { nodeId: 'b' }]);
  });
});

describe('an option without effect', () => {
  it.each([
    ['submit x --timeout 5 --url URL', '--timeout'],
    ['init - --json', '--json'],
    ['play --step', '--step'],
    ['play fork --show --json', '--json'],
    ['peers --watch connect node-2 --url URL', '--watch'],
    ['watch --url URL --node URL/nowhere', '--url'],
    ['cluster --class-port 1234 --difficulty 1', '--class-port'],
  ])('is refused in %s', async (line, flag) => {
    const url = await serve({ 'POST /blocks': accept, 'GET /status': () => ({ body: STATUS }) });
    expect(await run(line.replaceAll('URL', url).split(' '))).toMatchObject({
      code: 2,
      err: expect.stringContaining(`minichain: ${flag} has no effect`),
    });
  });
});
