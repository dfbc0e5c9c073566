import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { STATUS, accept, run, serve, stopServing } from '../test/support/cli-rig.js';

/** Some rarely used ports that `fetch` blocks (https://fetch.spec.whatwg.org/#port-blocking). */
const RESERVED_PORTS = [10_080, 6697, 6566, 6665, 4190];

describe('requests to a node', () => {
  it('--json prints the body unchanged', async () => {
    const body = '{"nodeId":  "node-1"}';
    const url = await serve({ 'GET /status': () => ({ body }) });
    expect((await run(['status', '--url', url, '--json'])).out).toBe(`${body}\n`);
  });

  it('takes the address from MINICHAIN_URL, even without http://', async () => {
    const url = await serve({ 'GET /status': () => ({ body: STATUS }) });
    expect((await run(['status'], { env: { MINICHAIN_URL: url.replace('http://', '') } })).code).toBe(0);
  });

  it('adapts its advice to the service cli', async () => {
    const url = 'http://127.0.0.1:1';
    const env = { CLI_PUBLIC_URLS: url, CLI_NODE_URLS: url };
    expect((await run(['status', '--url', url])).err).toMatch(/; `minichain cluster` starts a local network\n$/);
    expect((await run(['submit', '/text'], { env })).err).toMatch(/; `docker compose up -d` starts the cluster\n$/);
  });

  it.each([
    ['read', /token add NAME --scope write`\n$/],
    ['private', /add --private to `minichain submit --lines`\n$/],
    [undefined, /HTTP 403\)\n$/],
  ])('recommends a write token only if the token cannot be private (%s)', async (tokenScope, advice) => {
    const body = { code: 'missing-scope', detail: 'refused', scope: 'write', tokenScope };
    const url = await serve({ 'POST /blocks': () => ({ status: 403, body }) });
    expect((await run(['submit', 'text', '--url', url])).err).toMatch(advice);
  });

  it('reaches a node on a port that fetch blocks', async () => {
    const url = await serve({ 'GET /status': () => ({ body: STATUS }) }, RESERVED_PORTS);
    expect((await run(['status', '--url', url])).code).toBe(0);
    await expect(fetch(`${url}/status`)).rejects.toThrow('fetch failed');
  });

  it("uses the port and token of the container's own node", async () => {
    const tokens: unknown[] = [];
    const url = await serve({
      'POST /blocks': (body, request) => {
        tokens.push(request.headers.authorization);
        return accept(body, request);
      },
    });
    const env = { MINICHAIN_NODE_HTTP_PORT: new URL(url).port, MINICHAIN_HTTP_WRITE_TOKEN: 't' };
    expect((await run(['submit', 'a'], { env })).code).toBe(0);
    expect(tokens).toEqual(['Bearer t']);
  });
});

describe('errors', () => {
  it("exits with code 1 and the node's message if the node refuses", async () => {
    const problem = { title: 'Bad Request', detail: 'data is empty\u001b[2J', code: 'bad-txn-data-empty' };
    const url = await serve({ 'POST /blocks': () => ({ status: 400, body: problem }) });
    expect(await run(['submit', 'x', '--url', url])).toEqual({
      code: 1,
      out: '',
      err: 'minichain: the node refused: data is empty\\u{1b}[2J (bad-txn-data-empty, HTTP 400)\n',
    });
  });

  it('explains what to do about a missing token and a full mempool', async () => {
    const url = await serve({
      'POST /blocks': () => ({ status: 401, body: { detail: 'no token', code: 'unauthorized' } }),
      'POST /mine': () => ({ status: 503, headers: { 'retry-after': '2' }, body: { detail: 'full', code: 'full' } }),
    });
    expect((await run(['submit', 'x', '--url', url])).err).toContain('; give it with --token or in MINICHAIN_TOKEN');
    expect((await run(['mine', '--url', url])).err).toContain('; try again in 2 s');
  });

  it('does not repeat advice to wait that the node has given', async () => {
    const body = { detail: 'busy; try again in 2 s', code: 'busy' };
    const url = await serve({ 'POST /mine': () => ({ status: 503, headers: { 'retry-after': '2' }, body }) });
    expect((await run(['mine', '--url', url])).err.match(/try again/g)).toHaveLength(1);
  });

  it('exits with code 1 if the server is not a minichain node', async () => {
    const url = await serve({ 'GET /status': () => ({ body: '<html>' }) });
    const { code, err } = await run(['status', '--url', url]);
    expect([code, err]).toEqual([1, `minichain: the server at ${url} is not a minichain node: check --url\n`]);
  });

  it('exits with code 2 for an argument or a token that is not UTF-8', async () => {
    const url = await serve({});
    const { code, err } = await run(['submit', 'caf\uFFFD', '--url', url]);
    expect([code, err]).toEqual([
      2,
      expect.stringMatching(/^minichain: the argument "caf\uFFFD" is not UTF-8: .*stdin.*\n$/),
    ]);
    expect((await run(['peers', 'disconnect', 'n\uFFFD', '--url', url])).code).toBe(2);
    const env = { MINICHAIN_TOKEN: '\uFFFD' };
    expect(await run(['status', '--url', url], { env })).toMatchObject({
      code: 2,
      err: expect.stringContaining('check --token'),
    });
  });

  it('reports the target of a redirect', async () => {
    const url = await serve({ 'GET /status': () => ({ status: 301, headers: { location: 'https://x/' }, body: {} }) });
    const { code, err } = await run(['status', '--url', url]);
    expect([code, err]).toEqual([1, expect.stringContaining('; it points to https://x/ (HTTP 301): check --url')]);
  });

  it('exits with code 3 if the server does not speak HTTP, as on the peer port', async () => {
    const server = createServer((socket) => void socket.end(Buffer.alloc(9)).on('error', () => {}));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const { port } = server.address() as AddressInfo;
    const { code, err } = await run(['status', '--url', `127.0.0.1:${port}`]);
    expect([code, err]).toEqual([3, expect.stringContaining('(no HTTP there: is it the port for other nodes?)')]);
  });

  it('exits with code 3 if the connection is refused', async () => {
    const url = await serve({});
    await stopServing();
    const { code, err } = await run(['status', '--url', url]);
    expect(code).toBe(3);
    expect(err).toMatch(
      /^minichain: no node reachable at http:\/\/127\.0\.0\.1:\d+ \(connection refused\): start the node or check --url.*\n$/,
    );
  });

  it.each([
    [['statsu'], "minichain: unknown command 'statsu' (Did you mean status?); see `minichain --help`\n"],
    [['lab', 'banish', 'node-4'], "minichain: unknown command 'banish'; see `minichain lab --help`\n"],
    [['lab', 'shap', 'line', '--delay', '5'], "unknown command 'shap' (Did you mean shape?)"],
    [['peers', 'drop'], "unknown command 'drop'"],
    [['cluster', 'remove'], "unknown command 'remove'"],
    [['lab', '--jsn'], "unknown option '--jsn'"],
    [['status', '--jsn'], "minichain: unknown option '--jsn' (Did you mean --json?); see `minichain status --help`\n"],
    [
      ['--url', 'x', 'status'],
      "minichain: unknown option '--url': put it after the name of the command; see `minichain --help`\n",
    ],
    [
      ['watch', 'a', 'b'],
      "minichain: too many arguments for 'watch': expected 0, got 2 (a, b); see `minichain watch --help`\n",
    ],
    [['status', '—json'], '(—json): write --json, with two hyphens; see `minichain status --help`\n'],
    [
      ['completion', 'tcsh'],
      "minichain: argument 'shell' is 'tcsh': allowed choices are bash, zsh, fish; see `minichain completion --help`\n",
    ],
    [
      ['mine', 'x'],
      "minichain: argument 'blocks' is 'x': it must be a whole number from 1 to 1000; see `minichain mine --help`\n",
    ],
    [
      ['chain', '--limit', '0'],
      "minichain: option '--limit <n>' is '0': it must be a whole number from 1 to 1000; see `minichain chain --help`\n",
    ],
    [
      ['help', 'exit'],
      "unknown command or topic 'exit': the topics are exit-codes, files, log; `minichain help` lists",
    ],
    [['help', 'lab', 'split'], "unknown command 'split': `minichain help lab` lists them"],
    [['block'], "minichain: missing required argument 'height|hash'; see `minichain block --help`\n"],
    [['status', '--url', 'ftp://x'], 'minichain: a node\'s address looks like http://127.0.0.1:8091, got "ftp://x"\n'],
    [['cluster', '--config-dir', '/nowhere'], '/nowhere/node1.toml does not exist: name the directory'],
    [['start', '--config', '/nowhere.toml'], 'minichain: /nowhere.toml: does not exist\n'],
  ])('exits with code 2 for %j', async (argv, message) => {
    const { code, out, err } = await run(argv);
    expect([code, out]).toEqual([2, '']);
    expect(err).toContain(message);
    expect(err.endsWith('\n') && err.indexOf('\n') === err.length - 1).toBe(true);
  });

  it.each([
    ['mine', '0'],
    ['mine', '1e3'],
    ['mine', '1001'],
    ['chain', '--limit', 'x'],
    ['cluster', '--nodes', '0'],
  ])('exits with code 2 for the invalid number in %s %s %s', async (...argv) => {
    const { code, err } = await run(argv.filter((part) => typeof part === 'string'));
    expect(code).toBe(2);
    expect(err).toContain(': it must be a whole number from');
  });

  it('exits with code 2 and lists all configuration errors, one per line', async () => {
    const env = { MINICHAIN_NODE_NODE_ID: 'a b', MINICHAIN_NODE_HTTP_PORT: 'x', MINICHAIN_NODE_P2P_PORT: '-1' };
    const { code, err } = await run(['start'], { env });
    expect(code).toBe(2);
    expect(err.match(/^minichain: MINICHAIN_NODE_/gm)).toHaveLength(3);
  });
});

describe('help', () => {
  it.each([
    'start',
    'cluster',
    'status',
    'chain',
    'block',
    'submit',
    'peers',
    'bans',
    'mempool',
    'mine',
    'backup',
    'restore',
  ])('%s --help exits with code 0 and includes an example', async (name) => {
    const { code, out, err } = await run([name, '--help']);
    expect([code, err]).toEqual([0, '']);
    expect(out).toMatch(/^Usage: minichain/);
    expect(out).toMatch(/\nExamples?:\n/);
  });

  it('lists the exit codes and every setting', async () => {
    expect((await run(['help', 'exit-codes'])).out).toMatch(/Exit codes:\n {2}0 .*\n {2}1 .*\n {2}2 .*\n {2}3 .*\n/);
    expect((await run(['start', '--help'])).out).toMatch(/\[blockchain\]\n {4}difficulty +4 /);
  });

  it('ends with the first steps, which fit a screen of 80x24', async () => {
    const { out } = await run(['--help']);
    const screen = out.slice(out.indexOf('Read about a command')).split('\n');
    expect(screen.length).toBeLessThanOrEqual(24);
    expect(screen.filter((line) => line.length > 80)).toEqual([]);
    const steps = ['help exit-codes', 'help files', 'cluster', 'submit "Hello, chain" --wait', 'chain', 'watch'];
    expect(screen).toEqual(expect.arrayContaining(steps.map((step) => `  minichain ${step}`)));
    expect(out).not.toMatch(/Exit codes:|systemd/);
  });

  it('gives the shared log one line, which leads to its commands', async () => {
    const { out } = await run(['--help']);
    expect(out.split('\n').filter((line) => /member|shared log|witness/.test(line))).toEqual([
      expect.stringContaining('`minichain help log`'),
    ]);
    const commands = (await run(['help', 'log'])).out.match(/(?<=^ {2})\S+/gm);
    expect(commands).toEqual(['member', 'history', 'disclose', 'erase', 'witness', 'anchor']);
  });

  it.each([[[]], [['status']], [['lab', 'partition']]])('of %j is also shown by the help command', async (path) => {
    expect(await run(['help', ...path])).toEqual(await run([...path, '--help']));
  });

  it('is shown, with a failure code, if no command is given', async () => {
    const { code, err } = await run([]);
    expect(code).toBe(2);
    expect(err).toContain('Usage: minichain');
  });
});
