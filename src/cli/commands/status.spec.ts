import { describe, expect, it } from 'vitest';
import { HASH, STATUS, begin, run, serve } from '../../../test/support/cli-rig.js';
import type { Status } from '../../client/answers.js';

describe('status --wait', () => {
  it('shows progress on stderr until the chain is in sync', async () => {
    const syncs: Status[] = [
      { ...STATUS, peers: { connected: 0, known: 1, problem: null } },
      {
        ...STATUS,
        sync: {
          state: 'blocks',
          progress: 0.451,
          height: 4510,
          targetHeight: 10_000,
          blocksPerSecond: 820.4,
          etaSeconds: 7,
          peer: 'node-2',
          isBehind: false,
          mayBeBehind: true,
        },
      },
      STATUS,
    ];
    const url = await serve({ 'GET /status': () => ({ body: syncs.length > 1 ? syncs.shift() : STATUS }) });
    const running = begin(['status', '--wait', '--url', url], { columns: 100 });
    expect(await running.code).toBe(0);
    expect(running.err.split('\r\x1b[K')).toEqual([
      '',
      'waiting for a peer',
      'blocks 45 %, 4,510 of 10,000, 820 blocks/s, 7.0 s left',
      '',
    ]);
  });
});

it.each([
  [['acme', 'bolt', 'corp'], /members +acme, bolt and corp; a final block needs 2\n/, true],
  [['acme', 'bolt', 'corp', 'dora'], /members +acme, bolt, corp and dora; a final block needs 3\n/, false],
])('status lists the members %j, and recommends a fourth if there are three', async (voters, row, isAdvised) => {
  const url = await serve({ 'GET /status': () => ({ body: { ...STATUS, voters } }) });
  const { out } = await run(['status', '--url', url]);
  expect(out).toMatch(row);
  expect(out.includes('Four members are better than three')).toBe(isAdvised);
});

it("status shows each limit once, and a peer's text as text", async () => {
  const refused = 'seed:9091: it refused us: no free slot (\u001b[2J\nraise network.max_peers)';
  const peerLimits = ['Turned away a node at 203.0.113.1, 4 s ago: the limit is 3 sessions per address.', refused];
  for (const peers of [
    { connected: 0, known: 1, problem: refused },
    { connected: 1, known: 2, problem: null },
  ]) {
    const url = await serve({ 'GET /status': () => ({ body: { ...STATUS, peers, peerLimits } }) });
    const { code, out } = await run(['status', '--url', url]);
    expect(code).toBe(0);
    expect(out).toContain(peerLimits[0]);
    expect(out.split('no free slot (\\u{1b}[2J\\nraise network.max_peers)')).toHaveLength(2);
  }
});

it('status shows finality only in a network with members', async () => {
  const members = 'block 12 is not final: bolt cannot be reached since 14:02 UTC';
  const final = { height: 9, hash: HASH };
  const url = await serve({ 'GET /status': () => ({ body: { ...STATUS, final, members } }) });
  expect((await run(['status', '--url', url])).out).toContain(`${members}; the last final block is 9\n`);
  const other = await serve({ 'GET /status': () => ({ body: STATUS }) });
  expect((await run(['status', '--url', other])).out).not.toContain('final');
});

it('status shows the whole reason why a block is not final at 80 columns', async () => {
  const members = 'block 1 is not final: acme does not vote: its vote record is new. It votes once bolt has responded';
  const url = await serve({
    'GET /status': () => ({ body: { ...STATUS, members, problems: [`members: ${members}`] } }),
  });
  const { out } = await run(['status', '--url', url], { width: 80 });
  expect(out.replaceAll('\n', ' ')).toContain(`Final: ${members}`);
});

it('status shows the version of the member list, pending changes and notes as plain text', async () => {
  const memberList = { version: 2, fingerprint: 'ab12 cd34', pending: ['add \u001b[2Jdora'], notes: ['a stale file'] };
  const url = await serve({ 'GET /status': () => ({ body: { ...STATUS, memberList } }) });
  const { out } = await run(['status', '--url', url]);
  expect(out).toMatch(/^list +version 2, ab12 cd34$/m);
  expect(out).toContain('Pending: add \\u{1b}[2Jdora\n');
  expect(out).toContain('Note: a stale file\n');
});

describe('status in a network with a proposer', () => {
  type Member = NonNullable<Status['memberStates']>[number];
  const AT = '2026-12-01T14:02:03.456Z';
  const SILENT = { canVote: null, finalHeight: null, clockAheadSeconds: null, release: null };
  const ON = { isOn: true, proposer: 'bolt', summary: 'bolt' };

  const member = (name: string, fields: Partial<Member> = {}): Member => ({
    name,
    verifierKey: `${name}+key`,
    isOwn: false,
    state: 'voting',
    isProposer: false,
    missingSeconds: null,
    complaint: null,
    lastSeen: AT,
    missingSince: null,
    hasSameList: true,
    hasFinalBlock: true,
    canVote: true,
    finalHeight: 9,
    clockAheadSeconds: 0,
    release: '0.4.0',
    lastVoteRound: 1204,
    lostRole: null,
    evidence: null,
    ...fields,
  });

  async function show(fields: Partial<Status>): Promise<string> {
    const url = await serve({ 'GET /status': () => ({ body: { ...STATUS, ...fields } }) });
    const { code, out } = await run(['status', '--url', url], { width: 80 });
    expect(code).toBe(0);
    expect(out.split('\n').filter((line) => line.length > 80)).toEqual([]);
    return out;
  }

  it('shows the proposer, and the state, last vote and clock of each member', async () => {
    const memberStates = [
      member('acme', { isOwn: true }),
      member('bolt', { clockAheadSeconds: -1, isProposer: true }),
      member('corp', { clockAheadSeconds: 5400 }),
      member('dora', { state: 'cannot-vote', canVote: false, clockAheadSeconds: -7, lastVoteRound: null }),
      member('echo', { ...SILENT, state: 'unreachable', missingSince: AT, lastVoteRound: 17 }),
      member('fern', SILENT),
      member('gale', { ...SILENT, state: 'other-list', hasSameList: false }),
      member('hill', { ...SILENT, state: 'unknown', lastSeen: null, hasSameList: null, lastVoteRound: null }),
    ];
    const out = await show({ proposerRule: ON, memberStates });
    expect(out).toMatch(/^proposer +bolt$/m);
    expect(out.split('\n\n').slice(1)).toEqual([
      [
        'member            state          final  last vote    clock             release',
        'acme (this node)  votes          9      round 1,204  -                 0.4.0',
        'bolt              proposes       9      round 1,204  agrees            0.4.0',
        'corp              votes          9      round 1,204  1 h 30 min ahead  0.4.0',
        'dora              cannot vote    9      -            7 s behind        0.4.0',
        'echo              unreachable    -      round 17     -                 -',
        'fern              votes          -      round 1,204  -                 -',
        'gale              another list   -      round 1,204  -                 -',
        'hill              not heard yet  -      -            -                 -\n',
      ].join('\n'),
    ]);
  });

  it('begins with the health of the log, escaped', async () => {
    const text = 'Entries become final. \u001b[2J lacks final blocks.';
    const out = await show({ health: { state: 'degraded', voting: 2, quorum: 2, margin: 0, waitingSeconds: 0, text } });
    expect(out.split('\n\n')[0]).toBe('Entries become final. \\u{1b}[2J lacks final blocks.');
  });

  it('says who lost the role and why, the latest first', async () => {
    const lost = (name: string, at: string): Member =>
      member(name, { lostRole: { at, reason: 'no-block', text: `${name} lost the role` } });
    const out = await show({
      proposerRule: ON,
      memberStates: [lost('acme', AT), lost('corp', '2026-12-02T08:00:00Z')],
    });
    expect(out).toContain('\n\n2026-12-02 08:00:00Z corp lost the role\n2026-12-01 14:02:03Z acme lost the role\n');
  });

  it('says who complains and for whom, escaped and wrapped', async () => {
    const complaining = (name: string, follower: string): Member => {
      const text = `${name} complains for its follower ${follower} that entries are overdue`;
      return member(name, { complaint: { since: AT, follower, text } });
    };
    const memberStates = [complaining('acme', 'shop'), member('bolt'), complaining('corp', '\u001b[2J\n')];
    const out = await show({ proposerRule: ON, memberStates });
    expect(out.split('\n\n').at(-1)?.replaceAll(/\s+/g, ' ')).toBe(
      'Since 2026-12-01 14:02:03Z, acme complains for its follower shop that entries are overdue ' +
        'Since 2026-12-01 14:02:03Z, corp complains for its follower \\u{1b}[2J\\n that entries are overdue ',
    );
  });

  it('shows the whole reason why the rule is off', async () => {
    const summary = 'the rule is off: it needs 3 members, but corp is unreachable and dora has another member list';
    const out = await show({ proposerRule: { isOn: false, proposer: null, summary }, memberStates: [member('acme')] });
    expect(out.replaceAll('\n', ' ')).toContain(`Proposer: ${summary}`);
    expect(out).not.toContain('proposes');
  });

  it('escapes the texts of the node, and shortens long names before it drops the clock', async () => {
    const text = '\u001b[2J\n';
    const fields = { release: text.repeat(9), lastVoteRound: 4_000_000_000, clockAheadSeconds: -3599 };
    const out = await show({
      proposerRule: { ...ON, summary: text },
      memberStates: [member(text + 'x'.repeat(99), { ...fields, lostRole: { at: text, reason: 'no-block', text } })],
    });
    expect(out).not.toContain('\u001b');
    expect(out).toMatch(/^\\u\{1b\}\[2J\\nx*… +votes +9 .*59 min 59 s behind/m);
  });

  it('shows neither for a node on minichain 0.3', async () => {
    const out = await show({ voters: ['acme', 'bolt'], members: 'block 9 is final' });
    expect(out).not.toMatch(/proposer|last vote/i);
  });
});

it('status names the last refused block, and says once how to lift each ban', async () => {
  const bans = ['node-2', 'node-3'].map((id) => `${id} is banned, unless \`minichain bans remove ${id}\` is run`);
  const peers = { connected: 0, known: 2, problem: `127.0.0.1:9002: this node refuses it: ${bans[0]}` };
  const refusedBlock = { hash: HASH, height: 13, code: 'bad-sig' };
  const url = await serve({ 'GET /status': () => ({ body: { ...STATUS, peers, bans, refusedBlock } }) });
  const { out } = await run(['status', '--url', url]);
  expect(out).toMatch(/Last refused: block 13 \(\S+\) breaks the rule bad-sig\./);
  expect(out.match(/bans remove node-\d/g)).toEqual(['bans remove node-2', 'bans remove node-3']);
});

it('status names a refused branch as plain text, instead of saying "in sync"', async () => {
  const refusedBranch = { hash: HASH, height: 5, reason: 'it says \u001b[2Jspam' };
  const url = await serve({ 'GET /status': () => ({ body: { ...STATUS, refusedBranch } }) });
  const { out } = await run(['status', '--url', url]);
  expect(out).toMatch(/^sync +refuses the branch from block 5 on$/m);
  expect(out.replaceAll('\n', ' ')).toContain('and all blocks on top of it: it says \\u{1b}[2Jspam.');
});
