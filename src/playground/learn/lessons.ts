// The table of the lessons, which gives the menu, the addresses and the lesson sheet. The first view and tests outside
// a browser import it, so it reaches a lesson's code only through `load`. That code never imports the table.
import { t, type TextName } from '../../common/text/texts.js';
import type { LessonContent, ListedChapter, LoadedLesson } from './chapter.js';

export interface Lesson {
  readonly name: string;
  /** Names the texts `top.MENU` and `top.MENU.about`. */
  readonly menu: MenuName;
  /** The prefix of the chapters' texts, such as `TEXTS.CHAPTER.title`. */
  readonly texts: string;
  /** The prefix of `.sheet.title` and the sheet's other texts, if that is not `texts`. */
  readonly sheetTexts?: string;
  /** In reading order. Each can also be played on its own. */
  readonly chapters: readonly ListedChapter[];
  /** Time for the sheet's closing question. */
  readonly closingMinutes?: number;
  /** The names of the lessons that the panel links to. */
  readonly others: readonly string[];
  load(): Promise<{ readonly CONTENT: LessonContent }>;
}

type MenuName<Text = TextName> = Text extends `top.${infer Name}.about` ? Name : never;

export const LESSONS: readonly Lesson[] = [
  {
    name: 'blocks',
    menu: 'blocks',
    texts: 'learn',
    chapters: [
      { name: 'block', minutes: 6, alias: 1 },
      { name: 'work', minutes: 7, alias: 2 },
      { name: 'past', minutes: 8, alias: 3 },
      { name: 'news', alias: 4 },
      { name: 'fork', minutes: 4, alias: 5 },
      { name: 'winner', minutes: 5, alias: 6 },
      { name: 'cut', alias: 7 },
      { name: 'cheating', minutes: 10, alias: 8 },
      { name: 'proof', alias: 9 },
      { name: 'pace', alias: 10 },
    ],
    closingMinutes: 5,
    others: ['money'],
    load: () => import('./content.jsx'),
  },
  {
    name: 'money',
    menu: 'money',
    texts: 'money',
    sheetTexts: 'money.lesson',
    chapters: [
      { name: 'source', minutes: 5, alias: 11 },
      { name: 'paying', minutes: 7, alias: 12 },
      { name: 'fees', minutes: 4, alias: 13 },
      { name: 'twice', minutes: 9, alias: 14 },
    ],
    others: ['blocks', 'rules'],
    load: () => import('./money/content.jsx'),
  },
  {
    name: 'rules',
    menu: 'rules',
    texts: 'rules',
    chapters: [
      { name: 'soft', minutes: 7, alias: 15 },
      { name: 'hard', minutes: 7, alias: 16 },
      { name: 'bitcoin', minutes: 6, alias: 17 },
    ],
    others: ['blocks', 'money', 'network'],
    load: () => import('./rules/content.jsx'),
  },
  {
    name: 'network',
    menu: 'net',
    texts: 'net',
    chapters: [
      { name: 'travel', minutes: 5, alias: 18 },
      { name: 'join', minutes: 5, alias: 19 },
      { name: 'stop', minutes: 5, alias: 20 },
      { name: 'stale', minutes: 5, alias: 21 },
    ],
    others: ['blocks', 'money'],
    load: () => import('./network/content.jsx'),
  },
  {
    name: 'wallets',
    menu: 'wallets',
    texts: 'light',
    chapters: [
      { name: 'keys', minutes: 5, alias: 22 },
      { name: 'bytes', minutes: 5, alias: 23 },
      { name: 'cut', minutes: 5, alias: 24 },
      { name: 'forge', minutes: 5, alias: 25 },
      { name: 'hide', minutes: 5, alias: 26 },
    ],
    others: ['money'],
    load: () => import('./wallets/content.jsx'),
  },
];

const LAST_ALIAS = 26;

export async function loadLesson(lesson: Lesson): Promise<LoadedLesson> {
  const { CONTENT } = await lesson.load();
  const chapters = lesson.chapters.map((listed) => {
    const chapter = CONTENT.chapters[listed.name];
    if (chapter === undefined) throw new Error(`The content of ${lesson.name} lacks the chapter ${listed.name}.`);
    const text = (part: string): string =>
      t(`${lesson.texts}.${listed.name}.${part}` as TextName, part === 'intro' ? chapter.introValues?.() : {});
    return { ...listed, ...chapter, text };
  });
  return { ...CONTENT, name: lesson.name, others: lesson.others, chapters };
}

export function minutesOf({ chapters, closingMinutes = 0 }: Lesson): number {
  return chapters.reduce((sum, { minutes = 0 }) => sum + minutes, closingMinutes);
}

export function addressOf(lesson: Pick<Lesson, 'name'>, chapter: ListedChapter): string {
  return `${lesson.name}/${chapter.name}`;
}

/**
 * Finds the chapter at an address such as `wallets/keys`, `wallets` or `22`. A missing or unknown name means the first
 * lesson or chapter. The chapter's number counts from 1 in each lesson.
 */
export function chapterAt(address: string): { readonly lesson: Lesson; readonly number: number } {
  const alias = Math.min(Number.parseInt(address, 10), LAST_ALIAS);
  // A chat program may treat the full stop after a link as part of the link.
  const [lessonName, chapterName] = address.split(/[^\w-]/);
  const hasAlias = (chapter: ListedChapter): boolean => chapter.alias === alias;
  const lesson = LESSONS.find(({ name, chapters }) => name === lessonName || chapters.some(hasAlias)) ?? LESSONS[0]!;
  const index = lesson.chapters.findIndex((chapter) => chapter.name === chapterName || hasAlias(chapter));
  return { lesson, number: Math.max(index, 0) + 1 };
}
