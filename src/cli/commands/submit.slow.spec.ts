import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { describe, expect, it, vi } from 'vitest';
import { encodeDataTransaction } from '../../consensus/data-transaction.js';
import {
  HASH,
  STATUS,
  accept,
  begin,
  run,
  serve,
  serveAgain,
  stopListening,
  stopServing,
} from '../../../test/support/cli-rig.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { newKeyFiles } from '../../client/payments/key-files.js';

/** The JSON body of an entry that was posted to the node. */
interface Sent {
  readonly data: string;
  readonly timestamp: number;
  readonly salt: string;
}

const CONFIRMED = { status: 'confirmed', block: { index: 7, hash: HASH }, confirmations: 1 };

describe('submit', () => {
  it('posts a private key only if the user confirms', async () => {
    let posts = 0;
    const url = await serve({ 'POST /blocks': (body, request) => ((posts += 1), accept(body, request)) });
    const { secretText, publicText } = newKeyFiles();
    const file = join(temporaryDirectory(), 'ada');
    writeFileSync(file, secretText);
    const submit = (args: string[], options = {}) => run(['submit', '--url', url, ...args], options);
    const answering = (answer: string) => ({
      stdin: Object.assign(Readable.from([answer]), { isTTY: true }),
      columns: 80,
    });
    for (const refused of [
      await submit(['--file', file]),
      await submit(['-'], { stdin: secretText }),
      await submit(['-'], answering(secretText)),
      await submit([`My key: ${secretText.replaceAll('\n', ' ')}`]),
      await submit(['--file', file], answering('\n')),
    ]) {
      expect(refused).toEqual({ code: 1, out: '', err: expect.stringContaining('contains a private key') });
    }
    expect(posts).toBe(0);
    await submit(['--file', file, '--yes']);
    await submit(['--file', file], answering('y\n'));
    await submit([`NEVER SEND YOUR PRIVATE KEY. Pay me at ${publicText}`]);
    expect(posts).toBe(3);
  });

  it('posts the text with the token, and reads - from stdin without the final line break', async () => {
    const seen: string[] = [];
    const url = await serve({
      'POST /blocks': (body, request) => {
        const { authorization, 'content-type': type } = request.headers;
        seen.push(`${authorization} ${type} ${(JSON.parse(body) as Sent).data}`);
        return accept(body, request);
      },
    });
    const first = await run(['submit', 'a "b"', '--url', url, '--token', 't1']);
    const second = await run(['submit', '-', '--url', url], {
      // PowerShell adds a byte order mark and a final CRLF to piped text.
      stdin: '\ufeffline 1\nline 2\r\n',
      env: { MINICHAIN_TOKEN: 't2\r' },
    });
    // In a container, this variable holds the token of the container's own node. It must not be sent to a node chosen
    // with --url.
    await run(['submit', 'c', '--url', url], { env: { MINICHAIN_HTTP_WRITE_TOKEN: 't3' } });
    expect([first.out, second.code]).toEqual([expect.stringMatching(/^[0-9a-f]{64} is pending\n$/), 0]);
    expect(seen).toEqual([
      'Bearer t1 application/json a "b"',
      'Bearer t2 application/json line 1\nline 2',
      'undefined application/json c',
    ]);
  });

  it('reads UTF-16 piped by a Windows program, and refuses it without a byte order mark', async () => {
    const seen: string[] = [];
    const url = await serve({
      'POST /blocks': (body, request) => {
        seen.push((JSON.parse(body) as Sent).data);
        return accept(body, request);
      },
    });
    const submit = (text: string) => run(['submit', '-', '--url', url], { stdin: Buffer.from(text, 'utf16le') });
    await submit('\ufeffHello, chain\r\n');
    expect(await submit('Hello, chain\r\n')).toMatchObject({ code: 2, err: expect.stringContaining('is UTF-16') });
    expect(seen).toEqual(['Hello, chain']);
  });

  it('resends the same entry and reports the retry when the node is busy or the response is lost', async () => {
    const sent: string[] = [];
    const url = await serve({
      'POST /blocks': (body, request) => {
        sent.push(body);
        if (sent.length === 1) return { status: 503, headers: { 'retry-after': '0' }, body: { detail: 'full' } };
        if (sent.length === 2) request.socket.destroy();
        return accept(body, request);
      },
    });
    const { code, out, err } = await run(['submit', 'x', '--url', url, '--json']);
    expect([code, err]).toEqual([0, 'minichain: the node refused: full (HTTP 503); trying again\n']);
    expect(sent).toEqual([sent[0], sent[0], sent[0]]);
    const { timestamp, salt } = JSON.parse(sent[0]!) as Sent;
    const { id } = encodeDataTransaction('x', timestamp, Buffer.from(salt, 'hex'));
    expect(JSON.parse(out)).toEqual({ id, status: 'pending' });
  });

  it('gives up immediately if Retry-After is too long', async () => {
    const url = await serve({
      'POST /blocks': () => ({ status: 503, headers: { 'retry-after': '900' }, body: { detail: 'full', code: 'c' } }),
    });
    const { code, err } = await run(['submit', 'x', '--url', url]);
    expect([code, err]).toEqual([1, 'minichain: the node refused: full (c, HTTP 503); try again in 900 s\n']);
  });

  it('exits with code 3 immediately if the connection is refused', async () => {
    const url = await serve({});
    await stopServing();
    const { code, err } = await run(['submit', 'x', '--url', url]);
    expect([code, err]).toEqual([
      3,
      expect.stringMatching(/^minichain: no node reachable .*\(connection refused\): start/),
    ]);
  });

  it('rejects an invalid entry before sending it', async () => {
    const { code, err } = await run(['submit', '', '--url', 'http://127.0.0.1:1']);
    expect([code, err]).toEqual([
      1,
      'minichain: data is empty, 1 to 16384 bytes of UTF-8 expected (bad-txn-data-empty)\n',
    ]);
  });

  it('rejects a device or a directory as --file', async () => {
    for (const [path, reason] of [
      ['/dev/zero', /^minichain: \/dev\/zero is not a file\n$/],
      ['.', /^minichain: \. is not a file\n$/],
    ] as const) {
      expect(await run(['submit', '--file', path])).toEqual({ code: 2, out: '', err: expect.stringMatching(reason) });
    }
  });

  it('rejects input that is not UTF-8 before sending it', async () => {
    const { code, err } = await run(['submit', '-'], { stdin: Buffer.from([0xff, 0xff]) });
    expect([code, err]).toEqual([
      2,
      'minichain: stdin is not UTF-8 text: save it as UTF-8, or encode binary data, for example with `base64 -w0`\n',
    ]);
  });

  it('--wait waits until the entry is confirmed', async () => {
    let polls = 0;
    const url = await serve({
      'POST /blocks': accept,
      'GET /transactions/:id': (_body, { url: path }) => {
        polls += 1;
        const id = path!.slice(-64);
        return { body: { id, ...(polls > 2 ? CONFIRMED : { status: 'pending', block: null, confirmations: 0 }) } };
      },
    });
    const { code, out } = await run(['submit', 'x', '--wait', '--url', url]);
    expect(code).toBe(0);
    expect(out).toMatch(new RegExp(`^[0-9a-f]{64} is in block 7 \\(${HASH}\\) after \\d+ ms\n$`));
  });

  it('--wait keeps polling while the node restarts, and reports that once', async () => {
    let polls = 0;
    const url = await serve({
      'POST /blocks': accept,
      'GET /transactions/:id': (_body, { url: path }) => {
        polls += 1;
        const id = path!.slice(-64);
        if (polls === 4) return { status: 503, headers: { 'retry-after': '1' }, body: { detail: 'starting' } };
        return { body: polls > 4 ? { id, ...CONFIRMED } : { id, status: 'pending', block: null, confirmations: 0 } };
      },
    });
    const running = begin(['submit', 'x', '--wait', '--url', url]);
    await vi.waitFor(() => expect(polls).toBeGreaterThan(1), { timeout: 120_000 });
    await stopServing();
    await vi.waitFor(() => expect(running.err).toContain('still waiting'), { timeout: 120_000 });
    polls = 3;
    await serveAgain(url);
    expect([await running.code, running.out]).toEqual([0, expect.stringContaining('is in block 7')]);
    expect(running.err.match(/no node reachable at .* \(connection refused\); still waiting\n/g)).toHaveLength(1);
  });

  it('--wait exits with code 3 if the node is not back in time', async () => {
    const url = await serve({
      'POST /blocks': (body, request) => {
        stopListening();
        request.socket.once('finish', () => request.socket.destroy());
        return { ...accept(body, request), headers: { connection: 'close' } };
      },
    });
    const { code, err } = await run(['submit', 'x', '--wait', '--timeout', '1', '--url', url]);
    expect(code).toBe(3);
    expect(err).toMatch(new RegExp(`\n.*[0-9a-f]{64} was accepted; after 1.0 s, no node reachable`));
  });

  it('--wait --timeout exits with code 1 and suggests what to check', async () => {
    const url = await serve({
      'POST /blocks': accept,
      'GET /transactions/:id': () => ({ body: { status: 'pending', block: null, confirmations: 0 } }),
    });
    const { code, err } = await run(['submit', 'x', '--wait', '--timeout', '1', '--url', url]);
    expect(code).toBe(1);
    expect(err).toMatch(/is still pending after 1\.0 s: is any node mining\?.*\n$/);
  });

  it.each([
    [{ backlog: 1200 }, "it waits in the node's backlog of 1,200 entries; keep the node running, and"],
    [{}, 'it waits for the members;'],
  ])('--wait does not advise mining if the members have yet to take an entry with %j', async (fields, hint) => {
    const pending = { status: 'pending', block: null, confirmations: 0, final: false, ...fields };
    const url = await serve({
      'GET /status': () => ({ body: { ...STATUS, final: { height: 12, hash: HASH } } }),
      'POST /blocks': accept,
      'GET /transactions/:id': () => ({ body: pending }),
    });
    const { code, err } = await run(['submit', 'x', '--wait', 'final', '--timeout', '4', '--url', url]);
    expect([code, err.replace(/[0-9a-f]{64}/, 'ID')]).toEqual([
      1,
      `minichain: ID is still pending after 4.0 s: ${hint} see \`minichain status\`\n`,
    ]);
  });

  it('--wait final waits for finality, and the word after --wait is the entry if no other is given', async () => {
    let polls = 0;
    const sent: string[] = [];
    const url = await serve({
      'GET /status': () => ({ body: { ...STATUS, final: { height: 6, hash: HASH } } }),
      'POST /blocks': (body, request) => {
        sent.push((JSON.parse(body) as Sent).data);
        return accept(body, request);
      },
      'GET /transactions/:id': (_body, { url: path }) => {
        polls += 1;
        return { body: { id: path!.slice(-64), ...CONFIRMED, final: polls > 2 } };
      },
    });
    const { code, out } = await run(['submit', 'x', '--wait', 'final', '--url', url]);
    expect([code, polls, out]).toEqual([0, 3, expect.stringMatching(/^[0-9a-f]{64} is final in block 7 \(/)]);
    const atTerminal = (...words: string[]): ReturnType<typeof run> =>
      run(['submit', '--url', url, ...words], { stdin: Object.assign(new PassThrough(), { isTTY: true }) });
    expect((await atTerminal('--wait', 'y')).out).toContain(' is in block 7');
    expect(await atTerminal('--wait', 'final')).toMatchObject({ code: 2, err: expect.stringContaining('no entry') });
    expect((await atTerminal('final', '--wait')).out).toContain(' is in block 7');
    expect(sent).toEqual(['x', 'y', 'final']);
    const wrong = await run(['submit', 'x', '--wait', 'finally', '--url', url]);
    expect([wrong.code, wrong.err]).toEqual([2, 'minichain: the only value that --wait accepts is `final`\n']);
  });

  it.each(['final', 'Final', '30'])('refuses --wait %s without an entry if stdin may be meant', async (word) => {
    const post = vi.fn<typeof accept>(accept);
    const url = await serve({
      'POST /blocks': post,
      'GET /transactions/:id': () => ({ body: { id: HASH, ...CONFIRMED } }),
    });
    const argv = ['submit', '--url', url, '--wait', word];
    const { code, err } = await run(argv, { stdin: 'invoice 17 paid' });
    expect([code, err]).toEqual([2, expect.stringContaining('minichain submit - --wait')]);
    expect(post).not.toHaveBeenCalled();
    for (const stdin of [new PassThrough(), '']) expect((await run(argv, { stdin })).code).toBe(word === '30' ? 0 : 2);
    expect(post).toHaveBeenCalledTimes(word === '30' ? 2 : 0);
  });

  it('--wait final explains why the block is not final', async () => {
    const members = 'block 12 is not final: bolt cannot be reached since 14:02 UTC';
    const url = await serve({
      'GET /status': () => ({ body: { ...STATUS, final: { height: 6, hash: HASH }, members } }),
      'POST /blocks': accept,
      'GET /transactions/:id': () => ({ body: { ...CONFIRMED, final: false } }),
    });
    const { code, err } = await run(['submit', 'x', '--wait', 'final', '--timeout', '6', '--url', url]);
    const [warning, end, ...more] = err.trimEnd().split('\n');
    expect([code, more]).toEqual([1, []]);
    expect(warning).toBe(`minichain: ${members}. Still waiting`);
    expect(end).toMatch(new RegExp(`^minichain: [0-9a-f]{64} was accepted; after 6\\.0 s, ${members}$`));
  });

  it('--wait final posts nothing in a network without members, and explains why', async () => {
    const url = await serve({ 'GET /status': () => ({ body: STATUS }) });
    expect(await run(['submit', 'x', '--wait', 'final', '--url', url])).toEqual({
      code: 1,
      out: '',
      err: 'minichain: this network has no members, so no entry becomes final (no-members)\n',
    });
  });
});
