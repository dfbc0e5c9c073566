import { setImmediate as delivered } from 'node:timers/promises';
import { beforeEach, expect, it } from 'vitest';
import { bytesPacket, Endpoint, fetchOver, Switch, type Connection, type Host } from './wire.js';

const PORT = 8091;
const URL_OF_PORT = `http://127.0.0.1:${PORT}/`;

let network: Switch;
beforeEach(() => {
  network = new Switch();
});

/** Returns an endpoint on the switch. Frames reach it later and as copies, as they do between workers. */
function attach(): { endpoint: Endpoint; drop: () => void } {
  const host: Host = (frame) => queueMicrotask(() => endpoint.receive(structuredClone(frame)));
  const endpoint: Endpoint = new Endpoint((frame) => network.forward(host, frame));
  return { endpoint, drop: () => network.drop(host) };
}

/** Returns a growing list of the texts that arrive on a connection, and of the code with which it closes. */
function record(connection: Connection): string[] {
  const events: string[] = [];
  connection.onPacket = (packet) =>
    events.push(packet.kind === 'bytes' ? new TextDecoder().decode(packet.bytes) : packet.kind);
  connection.onClose = (code) => events.push(code);
  return events;
}

const say = (connection: Connection, text: string): void => connection.send(bytesPacket(Buffer.from(text)));

function accepted(endpoint: Endpoint): Promise<{ connection: Connection; events: string[] }> {
  return new Promise((resolve) => {
    endpoint.listen(PORT, (connection) => resolve({ connection, events: record(connection) }));
  });
}

it('keeps the two ends of a connection to oneself apart, and closes each once', async () => {
  const { endpoint } = attach();
  const accepting = accepted(endpoint);
  const client = endpoint.connect(PORT);
  const atClient = record(client);
  const server = await accepting;
  say(client, 'ping');
  say(server.connection, 'pong');
  client.close();
  client.close();
  say(client, 'too late');
  await delivered();
  expect(server.events).toEqual(['ping', 'ECONNRESET']);
  expect(atClient).toEqual(['pong', 'ECONNRESET']);
});

it('resets the connections of a dropped worker in both directions, frees its port, and leaves the others', async () => {
  const [dying, other, third] = [attach(), attach(), attach()];
  const inbound: string[][] = [];
  dying.endpoint.listen(PORT + 1, record);
  other.endpoint.listen(PORT, (connection) => inbound.push(record(connection)));
  const outbound = record(other.endpoint.connect(PORT + 1));
  dying.endpoint.connect(PORT);
  const unaffected = third.endpoint.connect(PORT);
  dying.drop();
  say(unaffected, 'still here');
  const later = record(other.endpoint.connect(PORT + 1));
  await delivered();
  expect(outbound).toEqual(['ECONNRESET']);
  expect(inbound).toEqual([['ECONNRESET'], ['still here']]);
  expect(later).toEqual(['ECONNREFUSED']);
});

it('fails a request to a closed port as the fetch of Node.js does', async () => {
  await expect(fetchOver(attach().endpoint)(URL_OF_PORT)).rejects.toMatchObject({
    name: 'TypeError',
    cause: { code: 'ECONNREFUSED' },
  });
});

it("rejects an aborted request with the signal's reason, and tells the server", async () => {
  const accepting = accepted(attach().endpoint);
  const fetch = fetchOver(attach().endpoint);
  const abort = new AbortController();
  const response = fetch(URL_OF_PORT, { signal: abort.signal });
  const server = await accepting;
  const reason = new Error('no longer needed');
  abort.abort(reason);
  await expect(response).rejects.toBe(reason);
  await expect(fetch(URL_OF_PORT, { signal: abort.signal })).rejects.toBe(reason);
  expect(server.events).toEqual(['request', 'ECONNRESET']);
});

async function openResponse(endpoint: Endpoint): Promise<[Response, Awaited<ReturnType<typeof accepted>>]> {
  const accepting = accepted(endpoint);
  const response = fetchOver(attach().endpoint)(URL_OF_PORT);
  const server = await accepting;
  server.connection.send({ kind: 'response', status: 200, statusText: 'OK', headers: {} });
  say(server.connection, 'the first part');
  return [await response, server];
}

it('fails a body that is cut off, instead of ending it', async () => {
  const { endpoint, drop } = attach();
  const [response] = await openResponse(endpoint);
  drop();
  await expect(response.text()).rejects.toMatchObject({ cause: { code: 'ECONNRESET' } });
});

it('closes the connection when the reader cancels the body, and ignores what is still on its way', async () => {
  const [response, server] = await openResponse(attach().endpoint);
  say(server.connection, 'the second part');
  await response.body?.cancel();
  await delivered();
  expect(server.events).toEqual(['request', 'ECONNRESET']);
});
