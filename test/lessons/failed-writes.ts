// Fails each write of a chapter in turn, and checks that the chapter then ends with a true conclusion or with none.
// No chapter may repeat half a step. Those with a split must also name the branches that the nodes really had.
import { expect, onTestFinished } from 'vitest';
import type { Forks } from '../../src/client/answers.js';
import { BUTTON, QUESTION, Reader } from './reader.js';
import { BROKEN_TEXT } from './summaries.js';
import { VirtualTab } from './virtual-tab.js';

export const FAILURES = ['lost on its way', 'lost after it has arrived', 'refused'] as const;
type Failure = (typeof FAILURES)[number];

/** The page repeats these by itself, whatever the chapter does. */
const BACKGROUND = /^\/lab\/(check|leases\/\w+(\/end)?)$/;
const ERROR = '.learn .error';
const OVER = '.learn .over';

interface Write {
  readonly path: string;
  /** From 1. The set-up is step 0. */
  readonly step: number;
  readonly atMs: number;
  hasTakenEffect: boolean;
}

/** A chapter from its set-up to its conclusion, or to its error. At most one of its writes is lost. */
interface Run {
  step: number;
  readonly writes: Write[];
  failed?: string;
  readonly problems: string[];
}

/** What a reader does outside the panel. It is called again and again. */
const OUTSIDE: Readonly<Record<string, (reader: Reader) => Promise<void>>> = {
  async 'blocks/past'(reader) {
    const field = reader.tab.document.querySelector('#past-text') as { value: string } | null;
    if (field?.value.includes('500') === false) await reader.fill('#past-text', 'Anna owes Ben 500 euros');
    else if (reader.texts('.learn .task').join().includes('mine your blocks again')) {
      reader.all('.past .act .primary:not([disabled])')[0]?.click();
    }
  },
};

/** The blocks that each side of a split has found, according to a chapter's conclusion. */
const CLAIMED_LENGTHS: Readonly<Record<string, (ending: string) => number[] | undefined>> = {
  'blocks/winner': () => [1, 1],
  'blocks/cut': (ending) => /found (\d+) blocks?, node-3 found (\d+)/.exec(ending)!.slice(1).map(Number),
  'blocks/cheating'(ending) {
    if (ending.includes('The others were faster in the end')) return undefined;
    const [, eve, others = eve] =
      /(?:branch had|gave up with) (\d+) blocks?(?:(?:, and the other branch had| against) (\d+))?/.exec(ending)!;
    return [Number(others), Number(eve)];
  },
};

/**
 * Plays the chapter again and again, and each time fails the first write that has not failed yet. The reader presses a
 * step's button again whenever the panel offers that, and otherwise begins again.
 * @returns the writes that have failed, as "step path occurrence".
 */
export async function failEachWrite(address: string, failure: Failure): Promise<string[]> {
  const reader = new Reader(await VirtualTab.open(`?lang=en&learn=${address}`));
  onTestFinished(() => reader.tab.close());
  await reader.hasStep();
  const failed = new Set<string>();
  const problems: string[] = [];
  let run: Run;

  reader.tab.intercept(async (method, url, send) => {
    const path = url.pathname.replace(/leases\/\w+/, 'leases/ID').replaceAll(/node-\d+/g, 'NODE');
    if (method === 'GET' || BACKGROUND.test(path)) return send();
    const earlier = run.writes.filter(({ step }) => step === run.step);
    const name = `${run.step} ${path} ${earlier.filter((write) => write.path === path).length + 1}`;
    const write: Write = { path, step: run.step, atMs: reader.tab.nowMs, hasTakenEffect: false };
    run.writes.push(write);
    // A chapter goes on after the refusal of a step's first write. A later one would stop it, as a lost write does.
    const isDue = failure === 'refused' ? earlier.length === 0 : run.failed === undefined;
    const fails = isDue && !failed.has(name);
    if (fails) failed.add((run.failed = name));
    if (fails && failure === 'refused')
      return Response.json({ code: 'invalid-request', detail: 'no' }, { status: 400 });
    if (fails && failure === 'lost on its way') throw new TypeError('fetch failed');
    const response = await send();
    write.hasTakenEffect = response.ok;
    if (fails) throw new TypeError('fetch failed');
    return response;
  });

  do {
    run = { step: 0, writes: [], problems: [] };
    if (failed.size > 0)
      await reader.click('.learn button', reader.has(OVER) ? 'Once more' : 'Begin this chapter again');
    await playRun(reader, run, OUTSIDE[address]);
    if (reader.has(OVER)) await checkConclusion(reader, run, CLAIMED_LENGTHS[address]);
    else if (run.failed === undefined) run.problems.push(`it ended with: ${reader.texts(ERROR).join()}`);
    problems.push(...run.problems.map((problem) => `After the failure of "${run.failed}", ${problem}`));
  } while (run.failed !== undefined);
  expect(problems).toEqual([]);
  return [...failed];
}

async function playRun(reader: Reader, run: Run, actOutside?: (reader: Reader) => Promise<void>): Promise<void> {
  for (;;) {
    await reader.tab.until(`the chapter needs its reader after the failure of "${run.failed}"`, async () => {
      await actOutside?.(reader);
      return reader.has(`${BUTTON}, ${QUESTION}, ${OVER}, ${ERROR}`);
    });
    expect(reader.words('.learn, .subject').join()).not.toMatch(BROKEN_TEXT);
    if (reader.has(QUESTION) && !reader.has(`${QUESTION}:checked`)) await press(reader, QUESTION);
    const [button] = reader.all(BUTTON);
    if (button === undefined) return;
    if (!reader.has(ERROR)) run.step += 1;
    else if (run.failed === undefined) return;
    else if (run.writes.some(({ step, hasTakenEffect }) => step === run.step && hasTakenEffect)) {
      run.problems.push('a step that had written could be pressed again');
    }
    await press(reader, BUTTON);
  }
}

/** Unlike `reader.click`, this takes no time to look, which would double the duration of these tests. */
async function press(reader: Reader, selector: string): Promise<void> {
  reader.all(selector)[0]!.click();
  await reader.tab.pass(50);
}

async function checkConclusion(reader: Reader, run: Run, claimed?: (typeof CLAIMED_LENGTHS)[string]): Promise<void> {
  const lengths = claimed?.(reader.texts(OVER).join());
  if (lengths === undefined) return;
  const arrived = run.writes.filter(({ step, hasTakenEffect }) => step > 0 && hasTakenEffect);
  const [cutMs, healedMs] = ['/lab/partition', '/lab/heal'].map((of) => arrived.find(({ path }) => path === of)!.atMs);
  const [one, two, three] = await reader.ofNodes(async (n) => {
    const { blocks } = await reader.tab.get<Forks>(n, '/forks');
    const whileApart = blocks.filter(({ receivedMs }) => cutMs! <= receivedMs && receivedMs <= healedMs!);
    return new Set(whileApart.map(({ height }) => height)).size;
  });
  const real = [Math.max(one!, two!), three];
  if (real.join() !== lengths.join()) {
    run.problems.push(`it explained ${lengths.join(' blocks against ')}, and the nodes had ${real.join(' against ')}`);
  }
}
