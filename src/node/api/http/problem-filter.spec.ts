import { NotFoundException, type ArgumentsHost } from '@nestjs/common';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import Sqlite from 'better-sqlite3';
import pino from 'pino';
import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import { LogLimiter } from '../../base/common/logging/log-limiter.js';
import { BlockDamagedError } from '../../core/chain/store/block-damaged-error.js';
import type { BlockNode } from '../../../consensus/block-tree.js';
import { RULE_CODES, RuleError } from '../../../consensus/rule-error.js';
import { MinerStoppedError } from '../../core/miner/scheduling/mine-queue.js';
import { ProblemFilter, type ProblemFilterOptions } from './problem-filter.js';
import type { Problem } from './problem.js';

const faults: unknown[] = [];
const options: ProblemFilterOptions = {
  bodyLimitBytes: 1024,
  methodsOf: () => [],
  log: new LogLimiter(pino({ level: 'silent' }), new VirtualClock()),
  onFault: (error) => faults.push(error),
};

function problemOf(exception: unknown, { method = 'GET', methodsOf = options.methodsOf } = {}): Problem {
  const filter = new ProblemFilter({ ...options, methodsOf });
  let sent = '';
  const reply = { status: () => reply, headers: () => reply, type: () => reply, send: (body: string) => (sent = body) };
  const http = {
    getRequest: () => ({ url: '/path?query=1', method, is404: true, ip: '127.0.0.1' }),
    getResponse: () => reply,
  };
  filter.catch(exception, { getType: () => 'http', switchToHttp: () => http } as unknown as ArgumentsHost);
  return JSON.parse(sent) as Problem;
}

describe('ProblemFilter', () => {
  it('rethrows errors from contexts other than HTTP', () => {
    const error = new Error('of a gRPC call');
    const filter = new ProblemFilter(options);
    expect(() => filter.catch(error, { getType: () => 'rpc' } as unknown as ArgumentsHost)).toThrow(error);
  });

  it("reports each rule's code, with 400 for malformed input, 409 for a payment on the wrong tip, 413 for oversized input and 422 otherwise", () => {
    for (const code of RULE_CODES) {
      const status = /-encoding$|-empty$/.test(code) && code !== 'bad-sig-encoding' ? 400 : 422;
      const isOversized = /^bad-(blk-count|blk-length|blk-weight|txn-data-length|txns-oversize)$/.test(code);
      const expected = isOversized ? 413 : /missingorspent|premature/.test(code) ? 409 : status;
      const problem = problemOf(new RuleError(code, 'broken', { height: 7 }));
      expect(problem).toMatchObject({ code, status: expected, detail: 'broken', height: 7 });
    }
  });

  it('adds extra data without replacing the standard fields', () => {
    const data = { status: 999, code: 'x', type: 'x', detail: 'x', instance: 'x', title: 'x', extra: 'kept' };
    expect(problemOf(new RuleError('high-hash', 'broken', data))).toEqual({
      type: 'about:blank',
      title: 'Unprocessable Entity',
      status: 422,
      detail: 'broken',
      instance: '/path',
      code: 'high-hash',
      extra: 'kept',
    });
  });

  it('responds with 503 while shutting down', () => {
    expect(problemOf(new MinerStoppedError())).toMatchObject({ status: 503, code: 'shutting-down' });
  });

  it('explains how to recover from a corrupt block', () => {
    const node = { height: 7 } as BlockNode;
    const problem = { status: 503, code: 'block-damaged' };
    expect(problemOf(new BlockDamagedError(node, 'node.db', 'a bit flipped'))).toMatchObject({
      ...problem,
      detail: expect.stringMatching(/^block 7 is corrupt .*; it is being fetched from a peer: try again/),
    });
    expect(
      problemOf(new BlockDamagedError(node, 'node.db', 'its page is gone', { isRepairable: false })),
    ).toMatchObject({
      ...problem,
      detail: expect.stringMatching(/^block 7 is corrupt .* cannot be repaired .* run `minichain reindex`$/),
    });
    expect(faults).toEqual([]);
  });

  it('distinguishes a full disk from other faults, and reports both', () => {
    const full = new Sqlite.SqliteError('database or disk is full', 'SQLITE_FULL');
    expect(problemOf(full)).toMatchObject({ status: 507, code: 'disk-full' });
    expect(problemOf(new Sqlite.SqliteError('disk I/O error', 'SQLITE_IOERR'))).toMatchObject({ status: 500 });
    expect(faults.splice(0)).toHaveLength(2);
  });

  it('responds with 404 for an unknown path, and 405 with Allow for a known one', () => {
    const methodsOf = () => ['GET', 'HEAD', 'POST'];
    const missing = new NotFoundException();
    expect(problemOf(missing)).toMatchObject({ status: 404, code: 'not-found' });
    expect(problemOf(missing, { methodsOf })).toMatchObject({ status: 404, code: 'not-found' });
    const wrongMethod = problemOf(missing, { methodsOf, method: 'PUT' });
    expect(wrongMethod).toMatchObject({ status: 405, code: 'method-not-allowed' });
    expect(wrongMethod.detail).toBe('/path does not support PUT; it supports GET, HEAD, POST');
  });

  it('does not treat a disconnected caller as a fault', () => {
    const aborted = Object.assign(new Error('aborted'), { code: 'ECONNRESET', statusCode: 400 });
    for (const error of [aborted, new FastifyAdapter().mapException(aborted)]) {
      expect(problemOf(error)).toMatchObject({ status: 400, code: 'broken-off' });
    }
    expect(faults).toEqual([]);
  });

  it('handles thrown values that are not errors', () => {
    for (const thrown of [undefined, null, 'text', 42, {}]) {
      expect(problemOf(thrown)).toMatchObject({ status: 500, code: 'internal-error' });
    }
    expect(faults).toEqual([undefined, null, 'text', 42, {}]);
  });
});
