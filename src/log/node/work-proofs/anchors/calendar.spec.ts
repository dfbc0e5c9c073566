import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { sha256 } from '../../../../consensus/hash.js';
import { encodeTimestamp, type KnownPath, type OtsStep } from '../../../../consensus/proofs/bitcoin/ots-file.js';
import { Calendar } from './calendar.js';

const ROOT = sha256(Buffer.from('all blocks'));
const STEP: OtsStep = { op: 'append', argument: Buffer.from('x') };
const signal = new AbortController().signal;

let server: Server | undefined;

afterEach(() => {
  server?.close();
  server?.closeAllConnections();
});

async function calendar(answer: RequestListener, timeoutMs?: number): Promise<Calendar> {
  server = createServer(answer);
  await new Promise<void>((resolve) => void server!.listen(0, '127.0.0.1', resolve));
  return new Calendar(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`, timeoutMs);
}

function pendingAt(uri: string): Buffer {
  return encodeTimestamp([{ steps: [STEP], attestation: { kind: 'pending', uri } }]);
}

describe('a calendar', () => {
  it('receives the 32-byte hash and returns a pending attestation', async () => {
    let received: Buffer | undefined;
    const own = await calendar((request, response) => {
      request.on('data', (part: Buffer) => (received = part));
      request.on('end', () => response.end(pendingAt(own.origin)));
    });
    expect(await own.submit(ROOT, signal)).toEqual({
      steps: [STEP],
      attestation: { kind: 'pending', uri: own.origin },
    });
    expect(received).toEqual(ROOT);
  });

  it.each<[string, string, RequestListener]>([
    ['returns 10 MB', 'returns more than 10,000 bytes', (_, response) => response.end(Buffer.alloc(10_000_000))],
    [
      'returns garbage',
      'returns a response that is not an OpenTimestamps proof',
      (_, response) => response.end('<html>'),
    ],
    [
      'returns an empty body',
      'returns a response that is not an OpenTimestamps proof',
      (_, response) => response.end(),
    ],
    ['refuses', 'returns HTTP 500', (_, response) => response.writeHead(500).end('no')],
    ['closes the connection', 'cannot be reached', (request) => request.destroy()],
    ['never responds', 'did not respond within 0.2 s', () => undefined],
    [
      'never finishes its response',
      'did not respond within 0.2 s',
      (_, response) => void response.writeHead(200).write('x'),
    ],
    [
      'attests for another calendar',
      'attests for https://example.org: put that address in anchor.calendars instead',
      (_, response) => response.end(pendingAt('https://example.org')),
    ],
    [
      'returns no pending attestation',
      'returns no pending attestation',
      (_, response) =>
        response.end(encodeTimestamp([{ steps: [STEP], attestation: { kind: 'bitcoin', height: 900_000 } }])),
    ],
  ])('that %s is rejected', async (_, reason, answer) => {
    // A busy machine may need longer than the short limit to deliver a response.
    const own = await calendar(answer, reason.startsWith('did not respond') ? 200 : 60_000);
    await expect(own.submit(ROOT, signal)).rejects.toMatchObject({
      name: 'CalendarError',
      message: expect.stringContaining(reason),
    });
  });

  it('that redirects is not followed', async () => {
    const asked: string[] = [];
    const own = await calendar((request, response) => {
      asked.push(request.url!);
      response.writeHead(307, { location: `${own.origin}/elsewhere` }).end();
    });
    await expect(own.submit(ROOT, signal)).rejects.toThrow('redirects elsewhere');
    expect(asked).toEqual(['/digest']);
  });

  it('that completes an attestation must name a Bitcoin block within the step limit', async () => {
    let answer: Buffer = Buffer.alloc(0);
    const own = await calendar((_, response) => response.writeHead(answer.length === 0 ? 404 : 200).end(answer));
    const pending: KnownPath = { steps: [STEP], attestation: { kind: 'pending', uri: own.origin } };
    expect(await own.complete(ROOT, pending, signal)).toBeUndefined();
    const attestation = { kind: 'bitcoin', height: 900_000 } as const;
    answer = encodeTimestamp([{ steps: [STEP, STEP], attestation }]);
    expect(await own.complete(ROOT, pending, signal)).toEqual([{ steps: [STEP, STEP, STEP], attestation }]);
    answer = encodeTimestamp([{ steps: Array.from({ length: 100 }, () => STEP), attestation }]);
    await expect(own.complete(ROOT, pending, signal)).rejects.toThrow('too many steps');
    answer = pendingAt(own.origin);
    await expect(own.complete(ROOT, pending, signal)).rejects.toThrow('names no Bitcoin block');
  });
});
