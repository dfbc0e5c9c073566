import { pino } from 'pino';
import { beforeEach, describe, expect, it } from 'vitest';
import { genesisNode } from '../../../../../test/support/chain-builders.js';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import type { MemoryNetwork } from '../../../../playground/simulation/memory-network.js';
import { ScriptedPeer } from '../../../../../test/support/scripted-peer.js';
import type { VirtualClock } from '../../../../playground/simulation/virtual-clock.js';
import { createParams } from '../../../../consensus/params.js';
import { LogLimiter } from '../../../base/common/logging/log-limiter.js';
import { readableLogger } from '../../../base/common/logging/logger.js';
import { describeBan } from '../defence/ban-texts.js';
import type { Session } from '../sessions/session.js';
import { HandshakeLog } from './handshake-log.js';

const MINUTE_MS = 60_000;
const INFO = pino.levels.values['info']!;
const OTHER_NETWORK = createParams({ network: 'other', difficulty: 0 });

describe('A refused session', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, open } = network));

  let lines: { readonly level: number; readonly msg: string }[];
  const log = pino({ level: 'debug' }, { write: (line) => void lines.push(JSON.parse(line)) });
  beforeEach(() => {
    lines = [];
  });
  const refusals = (): typeof lines => lines.filter(({ msg }) => /not accepted|refused us/.test(msg));
  /** Returns the messages that an operator sees at the default log level. */
  const shown = (): string[] => refusals().flatMap(({ level, msg }) => (level >= INFO ? msg : []));

  it('is logged once an hour per dialling side, however often that side dials', async () => {
    open('a', { bootstrap: ['b:9000'], log });
    open('b', { bootstrap: ['a:9000'], params: OTHER_NETWORK });
    await clock.advance(50 * MINUTE_MS);
    const expected = [
      expect.stringMatching(/^Peer at b not accepted: other network/),
      expect.stringMatching(/^Peer at b:9000 refused us: other network/),
    ];
    expect(shown().toSorted()).toEqual(expected);
    expect(refusals().length).toBeGreaterThan(100);
    await clock.advance(20 * MINUTE_MS);
    expect(shown().toSorted()).toEqual(expected.flatMap((line) => [line, line]));
  });

  it('is not logged above debug level if the node dialled itself', async () => {
    open('a', { bootstrap: ['a:9000'], advertised: ':9000', log });
    await clock.advance(MINUTE_MS);
    expect(refusals().map(({ msg }) => msg)).toContainEqual(expect.stringContaining('this is the same node'));
    expect(shown()).toEqual([]);
  });

  it('shows the terms of a ban once, in short lines', () => {
    let text = '';
    const readable = readableLogger('info', { write: (line) => void (text += line) }, false);
    const reports = new HandshakeLog(readable, new LogLimiter(readable, clock), clock, 'c');
    const detail = describeBan({ subject: 'key', nodeId: 'c', code: 'high-hash', untilMs: 0 });
    const session = { remoteHost: 'h' } as Session;
    for (const address of ['a:1', 'b:1', 'a:1']) reports.refusedBy(session, address, { reason: 'banned', detail });
    reports.refusedBy(session, 'd:1', { reason: 'banned', detail: 'in other words' });
    expect(text.match(/(?<=WARN ).*/g)).toEqual([
      'Peer at a:1 refused us: banned',
      'c is banned for high-hash until 1970-01-01 00:00:00 UTC,',
      'unless `minichain bans remove c` is run on the banning node',
      'Peer at b:1 refused us: banned',
      'Peer at d:1 refused us: banned',
      'in other words',
    ]);
  });

  it('is logged again if the reason changes', async () => {
    const host = open('a', { log });
    const peer = new ScriptedPeer(net, 'b');
    for (const [network, nodeId] of [['one'], ['two'], ['one'], ['test', 'a b'], ['two']] as const) {
      peer.dial(host.address);
      peer.sayHello(genesisNode(createParams({ network, difficulty: 0 })), undefined, nodeId && { nodeId });
      await clock.until('the peer is refused', () => peer.closedBecause !== undefined);
    }
    expect(shown()).toHaveLength(3);
    expect(refusals()).toHaveLength(5);
  });
});
