import '../../common/english.js';
import { h } from 'preact';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { addTexts } from '../../common/text/texts.js';
import { readLanguage } from '../../page/language/language-folder.js';
import { MinichainError } from '../../client/minichain-error.js';
import { announcement } from '../../page/model/announce.js';
import { news, showNews } from '../../page/model/news.js';
import { change, home, homeUrl, setServingUrl } from '../../page/model/node-states.js';
import { openReplay, replay } from '../../page/model/replay.js';
import { goTo, type Route } from '../../page/model/route.js';
import { isFollowing, pan } from '../../page/tree/camera.js';
import type { Chapter, Fact, LoadedLesson, Step } from './chapter.js';
import { begin, end, guess, chapterState, press } from './chapter-runner.js';
import { endsAt, followed, mined, notFollowed, notMined, rivals, tied } from './facts.js';
import { waitUntil, watchedStep } from './watched-step.js';
import { branchOf, liveNode, liveNodes, mineAt, postTo } from './world.js';

// There is no window to navigate or scroll.
vi.mock(import('../../page/model/route.js'), async (original) => ({
  ...(await original()),
  goTo: vi.fn<typeof goTo>(),
}));
vi.stubGlobal('scrollTo', () => {});
vi.stubGlobal('document', { hidden: false });
// Only the page's build has the module of lazily loaded texts. All of them are added here instead.
vi.mock('../../page/language/language.jsx', () => ({ loadTexts: async () => {} }));
addTexts(readLanguage('en'));

const HALFWAY = 'This chapter has stopped in the middle of a step, so it draws no conclusion.';

let app: RestApp;

beforeAll(async () => {
  app = await startRestApp();
  setServingUrl(`http://127.0.0.1:${app.port}`);
});
beforeEach(async () => change(homeUrl(), { nodeId: 'rest', link: 'live', status: (await app.get('/status')).json }));
afterEach(() => {
  end(lessonOf());
  vi.useRealTimers();
});
afterAll(() => app.close());

function chapterOf(steps: readonly Step[], more: Partial<Chapter> = {}, facts: readonly Fact[] = []): Chapter {
  return {
    storySource: '',
    play: () => ({ steps, facts: () => facts, explain: () => ['That is', 'why.'] }),
    ...more,
  };
}

function lessonOf(...chapters: Chapter[]): LoadedLesson {
  return {
    name: 'test',
    chapters: chapters.map((chapter) => ({ ...chapter, name: 'one', text: () => 'Text' })),
    others: [],
    further: () => h('li', {}),
  };
}

function step(more: Partial<Step> = {}): Step {
  return { text: () => 'Press it.', button: 'Go', hasHappened: () => true, ...more };
}

/** A step that mines one block for each press, and is complete after this many. */
async function mining(blocks: number, more: Partial<Step> = {}): Promise<Step> {
  const node = liveNodes()[0]!;
  const goal = (await branchOf(node)).height + blocks;
  return step({ act: () => mineAt(node), hasHappened: async () => (await branchOf(node)).height >= goal, ...more });
}

async function reach(phase: string, at = 0): Promise<void> {
  await expect.poll(() => chapterState.value).toMatchObject({ phase, at });
}

async function open(...steps: Step[]): Promise<void> {
  begin(lessonOf(chapterOf(steps)), 1);
  await reach('ready');
}

it('a chapter stops when the nodes run another chain', async () => {
  begin(lessonOf(chapterOf([step()], { mining: 'off', isLabOptional: true })), 1);
  await reach('ready');
  change(homeUrl(), { status: { ...home.value!.status!, genesis: 'f'.repeat(64) } });
  expect(chapterState.value).toMatchObject({ phase: 'stopped', play: { steps: [] } });
  expect(chapterState.value?.error).toContain('another chain');
});

it('closing a stopped lesson leaves the nodes on the chain that somebody else chose', async () => {
  const chain = { isInUse: () => true, enter: async () => undefined, leave: vi.fn<() => Promise<void>>() };
  const lesson = { ...lessonOf(chapterOf([step()], { mining: 'off', isLabOptional: true })), chain };
  begin(lesson, 1);
  await reach('ready');
  change(homeUrl(), { status: { ...home.value!.status!, genesis: 'f'.repeat(64) } });
  end(lesson);
  // A chapter begins only after the previous lesson has been tidied up.
  await open(step());
  expect(chain.leave).not.toHaveBeenCalled();
});

describe('a step', () => {
  it('leads to the next one, and the last one to the explanation', async () => {
    await open(await mining(1), step({ text: () => 'Press it again.' }));
    const pressed = press();
    expect(chapterState.value?.phase).toBe('acting');
    await pressed;
    expect(chapterState.value).toMatchObject({ phase: 'ready', at: 1 });
    expect(announcement.value).toBe('Press it again.');
    await press();
    expect(chapterState.value?.phase).toBe('over');
    expect(announcement.value).toBe('That is why.');
  });

  it('closes a replay that the reader has left halfway', async () => {
    await open(step(), step());
    const [fork, previous, tip] = [0, 1, 2].map((height) => ({ hash: `block ${height}`, height }));
    const record = { nodeIds: ['rest'], atMs: 0, endMs: 0, depth: 1, returned: 0 };
    openReplay({ ...record, fork: fork!, previous: previous!, tip: tip! });
    await press();
    expect(replay.value).toBeUndefined();
  });

  it('without a button waits for the network', async () => {
    const block = await mining(1);
    begin(lessonOf(chapterOf([{ text: () => 'Watch.', hasHappened: () => block.hasHappened() }])), 1);
    await reach('waiting');
    await app.post('/mine');
    await reach('over');
  });

  it('without a button acts while it waits, and stops acting when the reader leaves', async () => {
    const [waited, finished] = [Promise.withResolvers<void>(), vi.fn<() => void>()];
    const endless = watchedStep({ text: () => 'Wait.' }, async (ended) => {
      await waitUntil(() => false, ended).finally(waited.resolve);
      finished();
    });
    const block = watchedStep({ text: () => 'Watch.' }, () => mineAt(liveNode()));
    begin(lessonOf(chapterOf([block, endless])), 1);
    await reach('waiting', 1);
    end(lessonOf());
    await waited.promise;
    await app.get('/status');
    expect(finished).not.toHaveBeenCalled();
  });

  it('without a button stops the chapter, and shows why its action has failed', async () => {
    const failing = watchedStep({ text: () => 'Watch.' }, () => Promise.reject(new Error('No luck.')));
    await open(step(), failing);
    await press();
    expect(chapterState.value).toMatchObject({ phase: 'stopped', error: `No luck. ${HALFWAY}` });
  });

  it('whose node has gone says so', async () => {
    await open(step({ act: async () => mineAt(liveNode('node-3')) }));
    await press();
    expect(chapterState.value).toMatchObject({ phase: 'ready', error: 'node-3 is not running.' });
  });

  it('that is repeated offers its button until it is complete', async () => {
    await open(await mining(2, { isRepeated: true }));
    await press();
    expect(chapterState.value?.phase).toBe('ready');
    await press();
    expect(chapterState.value?.phase).toBe('over');
  });

  it('that fails after a write stops the chapter', async () => {
    await open(step({ act: () => mineAt(liveNode()).then(() => Promise.reject(new Error('No luck.'))) }));
    await press();
    expect(chapterState.value).toMatchObject({ phase: 'stopped', error: `No luck. ${HALFWAY}` });
  });

  it('whose only write was refused can be tried again', async () => {
    await open(step({ act: () => postTo(liveNode(), '') }));
    await press();
    expect(chapterState.value).toMatchObject({ phase: 'ready', error: expect.stringMatching(/empty/i) });
  });

  it('that fails without a write shows the reason, and can be tried again', async () => {
    const act = vi.fn<() => Promise<void>>().mockRejectedValueOnce(new Error('No luck.'));
    await open(step({ act }));
    await press();
    expect(chapterState.value).toMatchObject({ phase: 'ready', error: 'No luck.' });
    await press();
    expect(chapterState.value).toMatchObject({ phase: 'over', error: '' });
  });

  it('that takes long is marked as late, but has no time limit', async () => {
    let isDone = false;
    await open(step({ hasHappened: () => isDone }), step());
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    const pressed = press();
    await vi.advanceTimersByTimeAsync(10_000);
    expect(chapterState.value).toMatchObject({ phase: 'waiting', isLate: false });
    await vi.advanceTimersByTimeAsync(120_000);
    expect(chapterState.value).toMatchObject({ phase: 'waiting', isLate: true });
    isDone = true;
    await vi.advanceTimersByTimeAsync(1_000);
    await pressed;
    expect(chapterState.value).toMatchObject({ phase: 'ready', at: 1, isLate: false });
  });

  it('brings back its picture when its button is pressed, and when the next one begins', async () => {
    const editor: Route = { name: 'past', id: '1/a' };
    let place: Route | undefined;
    const steps = [step({ hasHappened: () => place !== undefined }), step()];
    begin(
      lessonOf(chapterOf([], { play: () => ({ steps, facts: () => [], explain: () => [], place: () => place }) })),
      1,
    );
    await reach('ready');
    vi.mocked(goTo).mockClear();
    pan(100, 0);
    const pressed = press();
    expect(isFollowing.value).toBe(true);
    place = editor;
    await pressed;
    expect(vi.mocked(goTo).mock.calls).toEqual([[{ name: 'overview' }], [editor]]);
  });

  it('keeps the latest guess that was made at it', async () => {
    await open(step(), step());
    guess(0);
    guess(2);
    await press();
    guess(1);
    expect(Object.fromEntries(chapterState.value!.guesses)).toEqual({ 0: 2, 1: 1 });
  });
});

describe('a chapter', () => {
  it('does not begin with the news of an earlier one', async () => {
    showNews('reorg');
    await open(step());
    expect(news.value).toBeUndefined();
  });

  it.each(['resolve', 'reject'] as const)('waits for an action of the previous one that %ss late', async (settle) => {
    const [began, action] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    await open(step({ act: () => (began.resolve(), action.promise) }), step());
    const pressed = press();
    await began.promise;
    begin(lessonOf(chapterOf([step(), step()])), 1);
    await app.get('/status');
    expect(chapterState.value?.phase).toBe('setting-up');
    if (settle === 'resolve') action.resolve();
    else action.reject(new Error('Too late.'));
    await pressed;
    await reach('ready');
    expect(chapterState.value?.error).toBe('');
  });

  it('explains what the nodes confirm', async () => {
    const id = await postTo(liveNode(), 'a fact');
    const { hash, height } = await mineAt(liveNode());
    const facts = [
      mined(id, { hash, height }),
      followed(hash),
      endsAt(liveNode(), height),
      notFollowed('f'.repeat(64)),
    ];
    begin(lessonOf(chapterOf([], {}, facts)), 1);
    await reach('over');
    const wrong = [
      mined(id, { height: height + 1 }),
      notMined(id),
      notFollowed(hash),
      rivals(hash, hash),
      tied(hash, hash),
    ];
    expect(await Promise.all(wrong.map(async (fact) => fact()))).toEqual(wrong.map(() => false));
  });

  it.each([
    ['its conclusion', (fact: Fact) => chapterOf([step()], {}, [fact])],
    ['a step', (fact: Fact) => chapterOf([step(), step({ facts: () => [fact] })])],
  ])('waits for a silent node, and stops if the fact of %s is false', async (_, chapterWith) => {
    const fact = vi.fn<Fact>().mockRejectedValue(new MinichainError({ code: 'unreachable', detail: 'down' }));
    begin(lessonOf(chapterWith(fact)), 1);
    await reach('ready');
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    const pressed = press();
    await vi.advanceTimersByTimeAsync(60_000);
    expect(chapterState.value).toMatchObject({ phase: 'waiting', at: 0, isLate: true });
    fact.mockResolvedValue(false);
    await vi.advanceTimersByTimeAsync(10_000);
    await pressed;
    expect(chapterState.value).toMatchObject({ phase: 'stopped', error: expect.stringContaining('went differently') });
  });

  it('stops waiting when the reader closes the lesson', async () => {
    await open(step({ hasHappened: () => false }));
    const pressed = press();
    await reach('waiting');
    end(lessonOf());
    await pressed;
    expect(chapterState.value).toBeUndefined();
  });

  it.each([
    ['needs the lab says that it is off', {}, 'no-lab'],
    ['can do without the lab starts', { isLabOptional: true }, 'ready'],
  ] as const)('that %s', async (_, more, phase) => {
    begin(lessonOf(chapterOf([step()], { mining: 'off', ...more })), 1);
    await expect.poll(() => chapterState.value?.phase).toBe(phase);
  });

  it('begins only after the previous lesson has left its chain', async () => {
    const order: string[] = [];
    const leaving = Promise.withResolvers<void>();
    const chain = {
      isInUse: () => true,
      enter: async () => void order.push('entered'),
      leave: () => leaving.promise.then(() => void order.push('left')),
    };
    const lesson = { ...lessonOf(chapterOf([step()], { mining: 'off', isLabOptional: true })), chain };
    end(lesson);
    begin(lesson, 1);
    await app.post('/mine');
    expect(chapterState.value?.phase).toBe('setting-up');
    leaving.resolve();
    await reach('ready');
    expect(order).toEqual(['left', 'entered']);
  });
});
