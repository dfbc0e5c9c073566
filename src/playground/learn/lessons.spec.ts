import { globSync, readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { CODES } from '../../page/language/language-files.js';
import { readLanguage } from '../../page/language/language-folder.js';
import { addressOf, chapterAt, LESSONS, minutesOf } from './lessons.js';
import { isFinished, markFinished, resumeAddress } from './progress.js';

/** The chapters of minichain 2.1, which numbered them from 1 in this order. Never change this list. */
const RELEASED = Object.entries({
  blocks: 'block work past news fork winner cut cheating proof pace',
  money: 'source paying fees twice',
  rules: 'soft hard bitcoin',
  network: 'travel join stop stale',
  wallets: 'keys bytes cut forge hide',
}).flatMap(([lesson, chapters]) => chapters.split(' ').map((chapter) => `${lesson}/${chapter}`));

const ALL = LESSONS.flatMap((lesson) =>
  lesson.chapters.map((chapter) => ({ lesson, chapter, address: addressOf(lesson, chapter) })),
);

function opened(address: string): string {
  const { lesson, number } = chapterAt(address);
  return addressOf(lesson, lesson.chapters[number - 1]!);
}

describe('an address', () => {
  it('opens the chapter that it names', () => {
    const addresses = ALL.map(({ address }) => address);
    expect(addresses.map(opened)).toEqual(addresses);
    expect(new Set(addresses).size).toBe(addresses.length);
  });

  it('with a number opens the chapter that had this number in 2.1', () => {
    expect(RELEASED.map((_, i) => opened(String(i + 1)))).toEqual(RELEASED);
    expect(ALL.filter(({ chapter }) => chapter.alias !== undefined)).toHaveLength(RELEASED.length);
  });

  it.each([
    ['', 'blocks/block'],
    ['money', 'money/source'],
    ['rules', 'rules/soft'],
    ['network', 'network/travel'],
    ['wallets', 'wallets/keys'],
    ['0', 'blocks/block'],
    ['-3', 'blocks/block'],
    ['27', 'wallets/hide'],
    ['999', 'wallets/hide'],
    ['12.', 'money/paying'],
    ['wallets/cut.', 'wallets/cut'],
    ['wallets/unknown', 'wallets/keys'],
    ['unknown', 'blocks/block'],
  ])('"%s" opens %s', (address, chapter) => {
    expect(opened(address)).toBe(chapter);
  });
});

describe('progress', () => {
  function storage(...keys: string[]): Map<string, string> {
    const items = new Map(keys.map((key) => [key, 'yes']));
    vi.stubGlobal('localStorage', { getItem: items.get.bind(items), setItem: items.set.bind(items) });
    onTestFinished(() => void vi.unstubAllGlobals());
    return items;
  }

  it('that 2.1 has stored is recognised', () => {
    storage('finished chapter 7', 'finished chapter 22');
    const finished = ALL.filter(({ lesson, chapter }) => isFinished(lesson, chapter));
    expect(finished.map(({ address }) => address)).toEqual(['blocks/cut', 'wallets/keys']);
  });

  it.each([
    ['wallets', [], 'wallets/keys'],
    ['wallets', [22], 'wallets/bytes'],
    ['wallets', [23, 24], 'wallets/keys'],
    ['wallets', [22, 23, 25], 'wallets/cut'],
    ['wallets', [22, 23, 24, 25, 26], 'wallets/keys'],
    // The sheet leaves this chapter out, but the menu counts it.
    ['blocks', [1, 2, 3, 5], 'blocks/news'],
  ])('resumes %s after the chapters %j at %s', (name, finished, chapter) => {
    storage(...finished.map((alias) => `finished chapter ${alias}`));
    expect(opened(resumeAddress(chapterAt(name).lesson))).toBe(chapter);
  });

  it('changes no address', () => {
    storage('finished chapter 22');
    expect(['wallets', 'wallets/keys', '22'].map(opened)).toEqual(Array(3).fill('wallets/keys'));
  });

  it('of a newer chapter is stored under its address', () => {
    const items = storage();
    markFinished({ name: 'money' }, { name: 'newer' });
    expect([...items.keys()]).toEqual(['finished chapter money/newer']);
    expect(isFinished({ name: 'money' }, { name: 'newer' })).toBe(true);
    expect(isFinished({ name: 'rules' }, { name: 'newer' })).toBe(false);
  });
});

describe.each(LESSONS)('the lesson $name', (lesson) => {
  const english = readLanguage('en');
  const sheet = lesson === LESSONS[0] ? 'sheet' : `${lesson.sheetTexts ?? lesson.texts}.sheet`;
  const minutes = minutesOf(lesson);

  it("has its chapters' titles, introductions and stories, and the sheet's texts", () => {
    const names = lesson.chapters
      .filter((chapter) => chapter.minutes !== undefined)
      .flatMap(({ name }) => [`${sheet}.${name}.ask`, `${sheet}.${name}.answer`]);
    names.push(
      ...lesson.chapters.flatMap(({ name }) =>
        ['title', 'intro', 'story'].map((part) => `${lesson.texts}.${name}.${part}`),
      ),
    );
    expect([`${sheet}.title`, `${sheet}.intro`, ...names].filter((name) => !(name in english))).toEqual([]);
  });

  it.each(CODES)('has its minutes on the sheet in %s.json', (code) => {
    const intro = { ...english, ...readLanguage(code) }[`${sheet}.intro`];
    expect(intro).toContain('{minutes}');
  });

  it('has its row in docs/teaching.md', () => {
    const rows = readFileSync('docs/teaching.md', 'utf8').replaceAll(/ +/g, ' ').split('\n');
    const address = `<http://localhost:8091/?learn=${lesson.name}>`;
    expect(rows).toContain(
      `| ${english[`top.${lesson.menu}`]} | ${lesson.chapters.length} | ${minutes} | ${address} |`,
    );
  });

  it('links only to lessons that exist', () => {
    expect(lesson.others.map((name) => chapterAt(name).lesson.name)).toEqual(lesson.others);
  });

  it('has a file in test/lessons', () => {
    expect(globSync('*.slow.spec.ts', { cwd: 'test/lessons' })).toContain(`${lesson.name}.slow.spec.ts`);
  });
});
