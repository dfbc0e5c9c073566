import type { HTMLElement, HTMLInputElement, Node } from 'happy-dom';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { LabView, Status } from '../../src/client/answers.js';
import { isIdle } from '../support/idle-lab.js';
import { BROKEN_TEXT } from './summaries.js';
import { VirtualTab } from './virtual-tab.js';

/** The page draws what the nodes report within this time. A real reader takes longer. */
const LOOK_MS = 1_000;
export const BUTTON = '.learn .task button.primary:not([disabled])';
export const QUESTION = '.learn fieldset:not([disabled]) input[name=guess]';

/** Uses the lesson's panel in a virtual tab, as a learner does. */
export class Reader {
  constructor(readonly tab: VirtualTab) {}

  all(selector: string): HTMLElement[] {
    return [...this.tab.document.querySelectorAll(selector)] as HTMLElement[];
  }

  has(selector: string): boolean {
    return this.tab.document.querySelector(selector) !== null;
  }

  /** Returns the text of each match, for sentences. */
  texts(selector: string): string[] {
    return this.all(selector).map(({ textContent }) => textContent);
  }

  /** Returns the words of each match with a space between its elements, for pictures and tables. */
  words(selector: string): string[] {
    return this.all(selector).map((element) => wordsOf(element).replaceAll(/\s+/g, ' ').trim());
  }

  async click(selector: string, label = ''): Promise<void> {
    const find = (): HTMLElement | undefined => this.all(selector).find((one) => one.textContent.includes(label));
    await this.tab.until(`the page has ${selector} ${label}`, () => find() !== undefined);
    find()!.click();
    await this.tab.pass(LOOK_MS);
  }

  /** Checks the radio button whose label has this text. */
  async choose(label: string): Promise<void> {
    await this.hasStep();
    await this.click('.learn label', label);
  }

  async fill(selector: string, value: string): Promise<void> {
    await this.tab.until(`the page has ${selector}`, () => this.has(selector));
    const field = this.all(selector)[0] as HTMLInputElement;
    field.value = value;
    field.dispatchEvent(new this.tab.document.defaultView!.Event('input', { bubbles: true }));
    await this.tab.pass(LOOK_MS);
  }

  /**
   * Waits until the chapter needs its reader, and returns whether it has another step.
   * @throws if the panel shows an error, or the page a broken text.
   */
  async hasStep(): Promise<boolean> {
    const turn = `${BUTTON}, ${QUESTION}, .learn .over, .learn .error`;
    await this.tab.until('the chapter needs its reader', () => this.has(turn));
    await this.tab.pass(LOOK_MS);
    expect(this.texts('.learn .error')).toEqual([]);
    expect(this.words('.learn, .subject').join()).not.toMatch(BROKEN_TEXT);
    return !this.has('.learn .over');
  }

  /**
   * Answers the step's question, if that is still open, and presses its button.
   * @param answer the index of the answer in the chapter's source.
   */
  async step(answer = 0): Promise<void> {
    expect(await this.hasStep(), 'the chapter has another step').toBe(true);
    if (this.has(QUESTION) && !this.has(`${QUESTION}:checked`)) await this.click(`${QUESTION}[value="${answer}"]`);
    await this.click(BUTTON);
  }

  /**
   * Plays the chapter to its end.
   * @returns the marks of the guesses with the closing summary, and the stage before each step and at the end.
   */
  async play(answer = 0): Promise<{ ending: string; stages: string[] }> {
    const marks = new Set<string>();
    const stages: string[] = [];
    for (;;) {
      const hasStep = await this.hasStep();
      for (const mark of this.texts('.learn .marked')) marks.add(mark);
      stages.push(this.words('.subject').join());
      if (!hasStep) return { ending: [...marks, ...this.texts('.learn .over p')].join('\n'), stages };
      await this.step(answer);
    }
  }

  status(n: number): Promise<Status> {
    return this.tab.get<Status>(n, '/status');
  }

  lab(n: number): Promise<LabView> {
    return this.tab.get<LabView>(n, '/lab');
  }

  /** Reads something from each of the first `count` nodes, one after another, because they share the clock. */
  async ofNodes<T>(read: (n: number) => Promise<T>, count = 3): Promise<T[]> {
    const results: T[] = [];
    for (let n = 1; n <= count; n++) results.push(await read(n));
    return results;
  }
}

function wordsOf(node: Node): string {
  return node.nodeName === '#text' ? node.textContent : ` ${[...node.childNodes].map(wordsOf).join('')} `;
}

type ChapterTest = readonly [title: string, play: (reader: Reader) => Promise<void>];

/**
 * Defines one test for each chapter of a lesson, and fails if the lesson has others. The chapters are played in their
 * order and in one tab, as a learner would play them.
 */
export function playLesson(name: string, language: string, chapters: readonly ChapterTest[]): void {
  const links = '.learn nav ol a';
  let reader: Reader;
  let before: Status;
  beforeAll(async () => {
    reader = new Reader(await VirtualTab.open(`?lang=${language}`));
    await reader.tab.post(1, '/mine');
    before = await reader.status(1);
    await reader.click('.offers .menu > button');
    await reader.click(`.offers a[href$="learn=${name}"]`);
  });
  afterAll(() => reader.tab.close());

  it.each(chapters.map(([title, play], i) => ({ number: i + 1, title, play })))(
    'plays chapter $number, $title',
    async ({ number, title, play }) => {
      await reader.click(`.learn nav li:nth-child(${number}) a`);
      expect(reader.texts('.learn h2')[0]).toBe(`${number} ${title}`);
      await play(reader);
    },
  );

  it("has no other chapter, names its chain, and returns to the reader's chain when it is closed", async () => {
    expect(reader.all(links)).toHaveLength(chapters.length);
    const { chains } = await reader.lab(1);
    expect(chains?.find(({ isCurrent }) => isCurrent)?.lesson?.name).toBe(name === 'rules' ? 'money' : name);
    await reader.click('.learn .leave a:last-child');
    await reader.tab.until('the lesson has left', async () => {
      const lab = await reader.lab(1).catch(() => undefined);
      return lab !== undefined && isIdle(lab);
    });
    expect(await reader.status(1)).toMatchObject({ network: before.network, tip: before.tip });
  });
}
