import { describe, expect, it } from 'vitest';
import { BLOCK, HASH, STATUS, ID, run, serve, type Route } from '../../../test/support/cli-rig.js';
import { cellsOf } from '../kit/output/cells.js';

const TEXT = 'Two\nlines\u001b[2J \u202e<b>';
const ENTRY = {
  id: ID,
  kind: 'data',
  data: TEXT,
  timestamp: '2026-11-22T13:14:14.000Z',
  salt: '',
  status: 'confirmed',
  block: { index: 12, hash: HASH },
  confirmations: 3,
  final: null,
};
const OTHER = `cd${'0'.repeat(62)}`;
const NO_FORKS = { tip: { height: 12, hash: HASH }, from: 0, to: 12, runs: [], blocks: [] };
const MEMPOOL = {
  transactions: 1,
  bytes: 30,
  offset: 0,
  entries: [{ id: OTHER, kind: 'signed', data: 'Waits', timestamp: null, salt: null, author: 'SHA256:abc' }],
};
const PAGE = { length: 13, tip: HASH, from: 0, blocks: [BLOCK] };

const routes = (more: Record<string, Route> = {}): Record<string, Route> => ({
  'GET /mempool?limit=1000&prefix=*': () => ({ body: MEMPOOL }),
  'GET /mempool?limit=1000&search=*': () => ({ body: MEMPOOL }),
  'GET /forks?limit=1': () => ({ body: NO_FORKS }),
  'GET /forks?from=0': () => ({ body: NO_FORKS }),
  'GET /chain?limit=500': () => ({ body: PAGE }),
  [`GET /transactions/${ID}`]: () => ({ body: ENTRY }),
  [`GET /blocks/${HASH}`]: () => ({ body: BLOCK }),
  ...more,
});

describe('tx', () => {
  it('shows the state, block, depth and text, with control characters escaped', async () => {
    const url = await serve(routes());
    const { code, out } = await run(['tx', ID, '--url', url]);
    expect(code).toBe(0);
    expect(out).toMatch(/^state +confirmed, 3 blocks deep$/m);
    expect(out).toMatch(new RegExp(`^hash +${HASH}$`, 'm'));
    expect(out).toContain('\n\n  Two\n  lines\\u{1b}[2J \\u{202e}<b>\n');
  });

  it('shows whether the entry is final in a network with members', async () => {
    for (const final of [true, false]) {
      const members = 'block 14 is not final: bolt cannot be reached since 14:02 UTC';
      const url = await serve(
        routes({
          [`GET /transactions/${ID}`]: () => ({ body: { ...ENTRY, final } }),
          'GET /status': () => ({ body: { ...STATUS, members } }),
        }),
      );
      const state = final ? 'final\n' : `not final\nmembers  ${members}\n`;
      const { out } = await run(['tx', ID, '--url', url]);
      expect(out.replace(/ {2,}/g, '  ')).toContain(`confirmed, 3 blocks deep, ${state}`);
    }
  });

  it('shows how safe the entry is if the node reports it', async () => {
    const sentence = `3 blocks protect this entry. ${'Somebody could undo it. '.repeat(5).trimEnd()}`;
    const url = await serve(routes({ [`GET /transactions/${ID}/safety`]: () => ({ body: { sentence } }) }));
    const { out } = await run(['tx', ID, '--url', url]);
    expect(out).toContain('\n\n3 blocks protect this entry. Somebody');
    expect(out.replaceAll('\n', ' ')).toContain(sentence);
    expect(JSON.parse((await run(['tx', ID, '--url', url, '--json'])).out)).toEqual(ENTRY);
  });

  it('shows that an entry is pending, and who signed it', async () => {
    const pending = { ...ENTRY, ...MEMPOOL.entries[0], status: 'pending', block: null, confirmations: 0 };
    const url = await serve(routes({ [`GET /transactions/${OTHER}`]: () => ({ body: pending }) }));
    const { out } = await run(['tx', OTHER, '--url', url]);
    expect(out).toMatch(/^state +pending: not in a block yet$/m);
    expect(out).toMatch(/^author +SHA256:abc$/m);
  });

  it.each([
    [ID.slice(0, 9)],
    [`${ID.slice(0, 4)}…${ID.slice(-4)}`],
    [`${ID.slice(0, 4)}...${ID.slice(-4)}`],
    [ID.toUpperCase()],
  ])('accepts %s as the id', async (given) => {
    const url = await serve(routes());
    const { code, out } = await run(['tx', given, '--url', url, '--json']);
    expect([code, JSON.parse(out)]).toEqual([0, ENTRY]);
  });

  it.each([
    ['cd00', 1, 'no entry in the mempool and the newest 1 block has the hash cd00'],
    ['cd', 2, 'give an entry\'s id (64 hex digits) or its first digits, got "cd"'],
    ['\u001b]0;x', 2, 'got "\\u{1b}]0;x"'],
  ])('refuses %j with one sentence', async (given, code, message) => {
    const url = await serve(
      routes({ 'GET /mempool?limit=1000&prefix=*': () => ({ body: { ...MEMPOOL, entries: [] } }) }),
    );
    const result = await run(['tx', given, '--url', url]);
    expect(result).toMatchObject({ code, out: '' });
    expect(result.err).toContain(message);
    expect(result.err.indexOf('\n')).toBe(result.err.length - 1);
  });

  it('reads the whole mempool if the node refuses to filter it', async () => {
    const url = await serve(
      routes({
        'GET /mempool?limit=1000&prefix=*': () => ({
          status: 400,
          body: { code: 'invalid-request', detail: 'unknown' },
        }),
        'GET /mempool?limit=1000': () => ({ body: MEMPOOL }),
        [`GET /transactions/${OTHER}`]: () => ({ body: { ...ENTRY, id: OTHER } }),
      }),
    );
    expect(JSON.parse((await run(['tx', OTHER.slice(0, 8), '--url', url, '--json'])).out)).toMatchObject({ id: OTHER });
  });

  it('asks for more digits if two ids share the prefix', async () => {
    const twin = { ...MEMPOOL.entries[0]!, id: `${ID.slice(0, 20)}${'1'.repeat(44)}` };
    const url = await serve(
      routes({ 'GET /mempool?limit=1000&prefix=*': () => ({ body: { ...MEMPOOL, entries: [twin] } }) }),
    );
    const { code, err } = await run(['tx', ID.slice(0, 10), '--url', url]);
    expect([code, err]).toEqual([1, expect.stringMatching(/matches 2 hashes \(.*\): give more digits\n$/)]);
  });
});

describe('search', () => {
  const find = async (...args: readonly string[]) => {
    const url = await serve(routes());
    return run(['search', ...args, '--url', url]);
  };

  it.each([
    ['hi', [ID]],
    ['WAIT', [OTHER]],
    ['SHA256:abc', [OTHER]],
    // The format that `ssh-keygen -l` prints.
    ['256 SHA256:abc me@home (ED25519)', [OTHER]],
    [HASH, [HASH]],
    [ID, [ID]],
    ['cdcd', [ID]],
    ['abab', [HASH, HASH]],
  ])('finds %s', async (what, ids) => {
    const { code, out } = await find(what, '--json');
    expect(code).toBe(0);
    const found = JSON.parse(out) as { hits: { id: string }[]; blocks: number };
    // In this fixture, a coinbase's id equals the hash of its block.
    expect(found.hits.map(({ id }) => id)).toEqual([...new Set(ids)]);
    expect(found.blocks).toBe(1);
  });

  it('shows hits as a table, and exits with code 1 if there are none', async () => {
    const { out } = await find('i');
    expect(out).toContain('pending');
    expect(out).toContain('Hi\\u{1b}[2J');
    expect(out).toMatch(/2 hits; the mempool and 1 block were read\n$/);
    expect(await find('nowhere')).toEqual({
      code: 1,
      out: '',
      err: 'minichain: nothing found in the mempool and 1 block\n',
    });
    expect(JSON.parse((await find('nowhere', '--json')).out)).toEqual({ hits: [], blocks: 1, stoppedBy: null });
  });

  it('rejects an empty search', async () => {
    expect(await run(['search', ' '])).toEqual({
      code: 2,
      out: '',
      err: 'minichain: the search text is empty: give something to search for\n',
    });
  });
});

describe('forks', () => {
  const tip = { height: 12, hash: HASH };
  const tree = {
    tip,
    from: 0,
    to: 12,
    runs: [{ from: 1, to: 10, count: 10 }],
    blocks: [
      {
        height: 11,
        hash: ID,
        previousHash: OTHER,
        status: 'active',
        miner: 'node-2',
        entries: 0,
        receivedMs: 0,
        chainWork: null,
      },
      {
        height: 12,
        hash: HASH,
        previousHash: ID,
        status: 'active',
        miner: 'node-1\u0007',
        entries: 2,
        receivedMs: 0,
        chainWork: null,
      },
      {
        height: 12,
        hash: OTHER,
        previousHash: ID,
        status: 'side',
        miner: null,
        entries: null,
        receivedMs: 0,
        chainWork: null,
      },
    ],
  };

  it('draws the tree with the known details of each block', async () => {
    const url = await serve({ 'GET /forks?from=0&to=12': () => ({ body: tree }) });
    const { code, out } = await run(['forks', '--from', '0', '--to', '12', '--url', url]);
    expect(code).toBe(0);
    expect(out.split('\n').map((line) => line.replace(/ +/g, ' '))).toEqual([
      ' height hash received miner entries',
      ` ○ 12 ${OTHER} 1970-01-01 00:00:00Z ? ? side`,
      `● │ 12 ${HASH} 1970-01-01 00:00:00Z node-1\\u{7} 2 tip`,
      '├─┘',
      `● 11 ${ID} 1970-01-01 00:00:00Z node-2 0`,
      '⋮ 10 blocks, from 10 down to 1',
      'heights 0 to 12: 1 side block',
      '',
    ]);
  });

  it('marks a refused branch, and gives its reason once', async () => {
    const refused = { ...tree.blocks[2], refusal: { height: 12, reason: 'too large\u0007' } };
    const onTop = { ...refused, height: 13, hash: 'f'.repeat(64), previousHash: OTHER };
    const blocks = [...tree.blocks.slice(0, 2), refused, onTop];
    const { out } = await run(['forks', '--url', await serve({ 'GET /forks': () => ({ body: { ...tree, blocks } }) })]);
    expect(out.match(/ refused$/gm)).toHaveLength(2);
    expect(out).toMatch(/2 side blocks\nrefused: block 12 and all on top of it \(too large\\u\{7\}\)\n$/);
  });

  it.each([
    [13, 0x300, 'a side branch has more blocks, but the active chain has more work: 4,096 hashes against 768\n'],
    [13, 0x2000, ''],
    [12, 0x300, ''],
  ])(
    'explains a side branch up to height %d with work %d only if it is longer but weaker',
    async (height, work, why) => {
      const hex = (hashes: number) => hashes.toString(16).padStart(64, '0');
      const blocks = [
        tree.blocks[0],
        { ...tree.blocks[1], chainWork: hex(0x1000) },
        { ...tree.blocks[2], height, chainWork: hex(work) },
      ];
      const { out } = await run([
        'forks',
        '--url',
        await serve({ 'GET /forks': () => ({ body: { ...tree, blocks } }) }),
      ]);
      expect(out.split('1 side block\n')[1]).toBe(why);
    },
  );

  it.each([120, 80, 60, 40, 20])('fits into %d columns', async (width) => {
    const url = await serve({ 'GET /forks': () => ({ body: tree }) });
    const { out } = await run(['forks', '--url', url], { width });
    for (const line of out.split('\n').slice(0, -2)) expect(cellsOf(line)).toBeLessThanOrEqual(width);
  });
});

describe('tables', () => {
  const long = {
    ...BLOCK.transactions[1]!,
    data: 'A long text \u4e16\u754c '.repeat(20),
    author: `SHA256:${'x'.repeat(43)}`,
  };
  const block = { ...BLOCK, transactions: [BLOCK.transactions[0]!, long] };
  const peer = {
    id: 'a-node-with-a-long-name',
    address: 'a-host-with-a-long-name.example:9091',
    connected: true,
    score: 1,
  };
  const shown: Record<string, [string[], unknown]> = {
    'GET /chain?limit=20': [['chain'], { ...PAGE, blocks: [block] }],
    'GET /blocks/12': [['block', '12'], block],
    'GET /mempool': [['mempool'], { ...MEMPOOL, entries: [long, MEMPOOL.entries[0]] }],
    'GET /peers': [
      ['peers'],
      { connected: 1, peers: [{ ...peer, lastSeen: ENTRY.timestamp, direction: 'inbound', latencyMs: 1, height: 1 }] },
    ],
    'GET /peers/bans': [
      ['bans'],
      { bans: [{ subject: 'host:2001:db8::7'.repeat(3), until: ENTRY.timestamp, code: 'bad-signature-of-an-entry' }] },
    ],
  };

  it.each(Object.entries(shown))(
    'fit the terminal for %s, and are not truncated in a pipe',
    async (route, [argv, body]) => {
      const url = await serve({ [route]: () => ({ body }) });
      for (const width of [100, 80, 60, 40]) {
        const { out } = await run([...argv, '--url', url], { width });
        for (const line of out.split('\n')) expect(cellsOf(line), line).toBeLessThanOrEqual(width);
      }
      const { out } = await run([...argv, '--url', url]);
      expect(out).not.toMatch(/[\da-f]…[\da-f]/);
    },
  );
});
