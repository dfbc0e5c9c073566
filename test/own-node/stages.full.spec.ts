import { describe, expect, it } from 'vitest';
import type { Terminal } from '../../src/cli/kit/output/terminal.js';
import { checkStages, type CheckOptions } from '../../src/playground/own-node/check/check-stages.js';
import { needOf } from '../support/programs.js';
import { IS_LONG, scaled } from '../support/scale.js';
import { MISTAKES, NOT_YET, VARIANTS, type Edit } from './copies.js';
import { folderWith, solutionWith } from './solution.js';

const need = needOf('python3');

/** Returns the report, and the number of the first stage that fails. */
async function check(edits: readonly Edit[], options: CheckOptions & { seed?: number } = {}) {
  let text = '';
  const output = { write: (more: string) => void (text += more) };
  const terminal = { stdout: output, stderr: output, env: process.env } as unknown as Terminal;
  const attempt = { command: 'python3 my_node.py', folder: folderWith(solutionWith(edits)), seconds: 45, seed: 1 };
  const marks = await checkStages({
    ...attempt,
    terminal,
    signal: new AbortController().signal,
    showsStderr: true,
    ...options,
  });
  const failed = marks.findIndex(({ isEarned }) => !isEarned);
  return { text, marks, failed: failed < 0 ? undefined : failed + (options.stage ?? 1) };
}

/** The long form also shows that a copy passes all stages before the one that it fails. */
const upTo = (stage: number): CheckOptions => scaled({ stage }, {});
const editOf = (name: string): Edit[] => MISTAKES.filter((each) => each[1] === name).map(([, , ...edit]) => edit);
const oneLine = (text: string): string => text.replaceAll(/\s+/g, ' ');

describe.skipIf(need.isMissing)(`the stages${need.note}`, () => {
  it.each(scaled([1], [1, 2, 3, 4, 5]))('are passed by the solution, with seed %i', async (seed) => {
    const { text, marks, failed } = await check([], { seed });
    expect(failed, text).toBeUndefined();
    expect(marks.map(({ points }) => points)).toEqual(Array.from({ length: 15 }, () => 1));
    expect(text).toMatch(/assignment own-node --join 'python3 my_node.py'\n$/);
  });

  it('run the same network each time, and another one with another seed', async () => {
    const linesWith = async (seed: number): Promise<string[]> => {
      const { text } = await check([], { stage: 15, verbose: true, seed });
      return text.split('\n').filter((line) => /^n\d (in|out) /.test(line));
    };
    const first = await linesWith(1);
    expect(first.length).toBeGreaterThan(1000);
    expect(await linesWith(1)).toEqual(first);
    expect(await linesWith(2)).not.toEqual(first);
  });

  it('end with the number of passed stages, and name the next one', async () => {
    const [, , ...edit] = MISTAKES.find(([stage]) => stage === 2)!;
    expect((await check([edit])).text).toMatch(/\nYour node passes 1 of 15 stages\. Next is stage 2\.\n$/);
  });

  it('blame one copy of a network that loses an entry', async () => {
    const { text } = await check(editOf('loses undone entries'), { stage: 15 });
    expect(text).toMatch(/FAIL {2}15[^]*TEST 5[^]*the copy n\d[^]*all undone blocks/);
    expect(text).not.toContain('TEST 4');
  });

  it.each(MISTAKES)('fail at stage %i a node with the mistake: %s', async (stage, _, ...edit) => {
    const { text, failed } = await check([edit], upTo(stage));
    expect(failed, text).toBe(stage);
    expect(text.split('\n').filter((line) => line.length > 80 && !line.includes('--mark'))).toEqual([]);
  });

  it.each(NOT_YET)('need nothing of stage %i earlier', async (stage) => {
    const edits = NOT_YET.filter(([later]) => later >= stage).flatMap(([, some]) => some);
    if (!IS_LONG) {
      const before = await check(edits, { stage: stage - 1 });
      expect(before.failed, before.text).toBeUndefined();
    }
    const { text, failed } = await check(edits, upTo(stage));
    expect(failed, text).toBe(stage);
  });

  const variants = Object.entries(VARIANTS);
  const together: [string, readonly Edit[]] = ['differs in many ways', variants.flatMap(([, edits]) => edits)];
  it.each(scaled([together], variants))('are passed by a node that %s', async (_, edits) => {
    const { text, failed } = await check(edits);
    expect(failed, text).toBeUndefined();
  });

  it.each<[string, number, Edit[], RegExp]>([
    ['an empty address', 2, editOf('dials an empty address'), /Got "" Rule Dial only real addresses/],
    ['wrong cutting', 6, editOf('one-byte lengths'), /lengths 77, 227, 429, 30 bytes .* id 4 [\da-f]{64} .* Why /],
    ['a wrong median', 5, editOf('later than the parent'), /time \d+\. The median is \d+.* target 0180800{58} /],
    [
      'XOR for a power',
      14,
      [['size << 24 | digits', '(size * 2 ^ 24) + digits']],
      /rules ask for (0x)?2000ffff.*1 << 24/,
    ],
    ['a reversed hash', 1, editOf('reversed hash'), /not reversed/],
    [
      'endless padding',
      3,
      [['default=bytes.hex)', 'default=bytes.hex)[:-1] + " " * 10**7 + "]"']],
      /at most 150 MB of output/,
    ],
    ['a single hash', 1, editOf('one SHA-256'), /twice, not once/],
  ])('explain %s', async (_, stage, edits, explanation) => {
    expect(oneLine((await check(edits, { stage })).text)).toMatch(explanation);
  });
});
