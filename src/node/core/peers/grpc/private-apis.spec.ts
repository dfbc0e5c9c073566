import { Readable } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { beforeEach, describe, expect, it } from 'vitest';
import { linkOf } from './grpc-link.js';
import { PrivateApis } from './private-apis.js';

describe('PrivateApis', () => {
  let warnings: string[];
  let apis: PrivateApis;

  beforeEach(() => {
    warnings = [];
    apis = new PrivateApis((message) => warnings.push(message));
  });

  it('limits the read buffer of a real stream without a warning', () => {
    const stream = new Readable({ objectMode: true });
    apis.limitReadBuffer(stream);
    expect([stream.readableHighWaterMark, warnings]).toEqual([1, []]);
  });

  it('warns once if peer streams arrive that Node.js has not published', () => {
    for (let use = 0; use < 3; use++) linkOf({ getPeer: () => '127.0.0.1:50000' } as never, apis);
    expect(warnings).toEqual([expect.stringMatching(/http2\.server\.stream\.created .* inbound peers look idle/)]);
  });

  it('warns once for each missing member, and says what stops working', () => {
    for (let use = 0; use < 3; use++) {
      apis.limitReadBuffer({ readableHighWaterMark: 16 } as Readable);
      apis.resetStream({ call: {} } as never);
      expect(apis.tcpSocketOf({} as TLSSocket)).toBeUndefined();
    }
    expect(warnings).toEqual([
      expect.stringMatching(/_readableState .* buffer up to 128 MiB/),
      expect.stringMatching(/call\.stream .* keeps its stream and connection open/),
      expect.stringMatching(/_parent .* logged without an address/),
    ]);
  });
});
