import { describe, expect, it } from 'vitest';
import '../../common/english.js';
import { DUPLICATE_SESSION } from '../../node/core/peers/protocol/farewell.js';
import type { Arrow } from './conversation.js';
import { fold, isFold, LiveFolder, type Row } from './fold.js';
import type { RecordedKind } from './kinds.js';
import { foldLabelOf, labelOf } from './labels.js';
import { layoutOf } from './layout.js';

let made = 0;

/** @param route the one-letter names of sender and receiver, and optionally a suffix for another session: `ab2`. */
function arrow(route: string, kind: RecordedKind, facts: Arrow['facts'] = {}, more: Partial<Arrow> = {}): Arrow {
  const [from = '', to = '', suffix = ''] = route;
  const session = [from, to].toSorted().join('') + suffix;
  const rest = { bytes: 1, role: 'notification', exchange: null, fields: {}, begunMeanwhile: 0 } as const;
  return { id: String(made++), session, from, to, kind, facts, sentMs: 0, receivedMs: 0, ...rest, ...more };
}

const back = ([from, to, suffix = '']: string): string => `${to}${from}${suffix}`;
const at = (ms: number, arrows: Arrow[]): Arrow[] => arrows.map((one) => ({ ...one, sentMs: ms, receivedMs: ms }));
const entries = (n: number): Arrow[] =>
  Array.from({ length: n }, (_, i) => arrow('ab', 'newTransactions', { count: 1, text: `e${i}` }));

function query(route: string, kind: 'getMempool' | 'getHeaders', count: number): Arrow[] {
  const exchange = `exchange-${made}`;
  return [
    arrow(route, kind, { height: 1 }, { role: 'request', exchange }),
    arrow(back(route), kind === 'getMempool' ? 'mempool' : 'headers', { count }, { role: 'response', exchange }),
  ];
}

function handshake(route: string): Arrow[] {
  return [arrow(route, 'hello'), arrow(back(route), 'hello'), arrow(back(route), 'proof'), arrow(route, 'proof')];
}

function connection(route: string): Arrow[] {
  return [...handshake(route), ...query(route, 'getMempool', 0), ...query(back(route), 'getMempool', 0)];
}

const textOf = (row: Row): string => (isFold(row) ? `${foldLabelOf(row)} [${row.arrows.length}]` : labelOf(row));
const story = (...arrows: (Arrow | Arrow[])[]): string[] => fold(arrows.flat()).map(textOf);

describe('a connection', () => {
  it('folds into one row with its duplicate session and its empty queries', () => {
    const duplicate = [
      ...handshake('ba2'),
      arrow('ba2', 'getMempool', {}, { role: 'request', exchange: 'unanswered' }),
      arrow('ab2', 'goodbye', { text: DUPLICATE_SESSION }),
      arrow('ab2', 'closed'),
    ];
    expect(story(connection('ab'), duplicate, query('ab', 'getHeaders', 0))).toEqual(['a connected to b [17]']);
  });

  it.each([
    [['ca', 'bc'], 'c connected to a and b [16]'],
    [['ab', 'ac', 'ad'], 'a connected to 3 nodes [24]'],
    [['ab', 'bc', 'ca'], '3 nodes connected [24]'],
  ])('shares its row with the others of %j', (routes, label) => {
    expect(story(...routes.map(connection))).toEqual([label]);
  });

  it('leaves out the queries that carry something, and those for headers that still wait', () => {
    const [waiting] = query('ba', 'getHeaders', 0);
    expect(
      story(handshake('ab'), query('ab', 'getHeaders', 5), query('ab', 'getMempool', 2), connection('ac'), waiting!),
    ).toEqual([
      'a connected to b and c [12]',
      'which headers follow block 1?',
      '5 headers',
      'which entries are waiting?',
      '2 entries are waiting',
      'which headers follow block 1?',
    ]);
  });

  it.each(['banned: high-hash', 'this node refuses links with b', 'shutting down'])(
    'leaves out the goodbye "%s", and the reconnection follows it',
    (text) => {
      expect(
        story(connection('ab'), arrow('ab', 'goodbye', { text }), arrow('ab', 'closed'), connection('ab2')),
      ).toEqual(['a connected to b [8]', `goodbye: ${text}`, 'session closed', 'a connected to b [8]']);
    },
  );

  it('is not claimed for a handshake that was refused', () => {
    expect(story(handshake('ab').slice(0, 3), arrow('ab', 'goodbye', { text: 'banned' }))).toEqual([
      'attempts to connect [3]',
      'goodbye: banned',
    ]);
  });

  it('takes in neither a later connection nor a later query', () => {
    expect(story(connection('ab'), at(5_000, connection('ac')), at(60_000, query('ab', 'getHeaders', 0)))).toEqual([
      'a connected to b [8]',
      'a connected to c [8]',
      'which headers follow block 1?',
      'no more headers',
    ]);
  });
});

describe('new entries', () => {
  it('stay arrows while they are few, or come slowly', () => {
    expect(story(entries(8), at(1_000, entries(8)))).toHaveLength(16);
  });

  it('fold between the blocks in a burst', () => {
    const block = (route: string, height: number): Arrow => arrow(route, 'newBlock', { height });
    expect(story(entries(20), block('ab', 1), entries(3), block('bc', 1), entries(3), block('ab', 2))).toEqual([
      'new entries spread [20]',
      'new block 1',
      'new entries spread [6]',
      'new block 1',
      'new block 2',
    ]);
  });

  it('keep their text if one entry spreads among many nodes', () => {
    expect(
      story(Array.from('bcdefghijkl', (to) => arrow(`a${to}`, 'newTransactions', { count: 1, text: 'hi' }))),
    ).toEqual(['new entry “hi” [11]']);
  });
});

describe('a live folder', () => {
  const block = arrow('ab', 'newBlock', { height: 1 });

  it('returns other messages at once, and a connection when it has come to rest', () => {
    const folder = new LiveFolder();
    const opening = connection('ab');
    expect(folder.add([block], 0)).toEqual([block]);
    expect(folder.add(opening.slice(0, 1), 250)).toEqual([]);
    expect(folder.add([...opening.slice(1), block], 500)).toEqual([]);
    expect(folder.add([], 1_500).map(textOf)).toEqual(['a connected to b [8]', 'new block 1']);
    expect(folder.flush()).toEqual([]);
  });

  it('does not wait for the end of a flood', () => {
    const folder = new LiveFolder();
    const rows = Array.from({ length: 20 }, (_, i) => folder.add(entries(10), i * 250)).flat();
    expect([...rows, ...folder.flush()].map(textOf)).toEqual(['new entries spread [170]', 'new entries spread [30]']);
  });
});

describe('the layout', () => {
  const linesOf = (arrows: Arrow[], isOpen: boolean): string[] =>
    layoutOf(arrows, fold(arrows), () => isOpen).placed.map(
      ({ row, line, endLine }) => `${isFold(row) ? 'fold' : row.kind} ${line}-${endLine}`,
    );

  it("returns an open fold's messages to their places", () => {
    const arrows = [arrow('ab', 'hello'), arrow('cd', 'newBlock'), arrow('ba', 'hello')];
    expect(linesOf(arrows, false)).toEqual(['fold 0-0', 'newBlock 1-1']);
    expect(linesOf(arrows, true)).toEqual(['fold 0-0', 'hello 1-1', 'newBlock 2-2', 'hello 3-3']);
  });

  it('ends a slow arrow below the messages that overtook it, and reports the crossing', () => {
    const slow = (begunMeanwhile: number): Arrow => arrow('ac', 'newBlock', {}, { receivedMs: 800, begunMeanwhile });
    const crossed = [slow(1), arrow('ab', 'verdict'), arrow('ca', 'verdict')];
    expect(linesOf(crossed, false)).toEqual(['newBlock 0-2', 'verdict 1-1', 'verdict 3-3']);
    const alone = [slow(0), arrow('ca', 'verdict')];
    expect([crossed, alone].map((arrows) => layoutOf(arrows, arrows, () => false).hasCrossings)).toEqual([true, false]);
  });
});
