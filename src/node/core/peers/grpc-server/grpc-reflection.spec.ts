import { Duplex } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { waitFor } from '../../../../../test/support/wait.js';
import { addGrpcReflection } from './grpc-reflection.js';

it('stops reading requests while the client reads no responses, and continues afterwards', async () => {
  const requests = 1_000;
  let responses = 0;
  const stream = new Duplex({
    objectMode: true,
    read() {},
    write(_response, _encoding, done) {
      responses += 1;
      done();
    },
  });
  const handlers: ((call: Duplex) => void)[] = [];
  addGrpcReflection({ addService: (_, methods) => void handlers.push(methods['ServerReflectionInfo'] as never) });
  handlers[0]!(stream);
  stream.cork();
  for (let count = 0; count < requests; count++) stream.push({ messageRequest: 'listServices' });
  await setImmediate();
  expect(stream.writableLength).toBe(stream.writableHighWaterMark);
  stream.uncork();
  await waitFor('all requests are answered', () => responses === requests);
});
