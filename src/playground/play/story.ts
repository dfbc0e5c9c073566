import { list } from '../../common/text/words.js';
import { plural, printable, wrapped } from '../../cli/kit/output/format.js';
import { colour, hasColours, widthOf, type Terminal } from '../../cli/kit/output/terminal.js';
import { jsonOf, lineOf } from '../commands/message-texts.js';
import type { Arrow } from '../messages/conversation.js';
import type { Scenario, Step } from './read-scenario.js';

/** Width of the timestamp column before each line. */
const MARGIN = '   0.0 s  '.length;
const MESSAGE_INDENT = '    ';

/** Reports a scenario's progress. All times are milliseconds since its start. */
export interface Story {
  begin(scenario: Scenario): void;
  /** @param step undefined for events before the first step. */
  step(atMs: number, text: string, step?: Step): void;
  message(arrow: Arrow): void;
  end(atMs: number, held: number): void;
  /** @param step the step that failed. */
  failed(atMs: number, held: number, reason: string, step: Step | undefined): void;
}

/** Prints one human-readable line per step. Failures are reported by the command itself, on standard error. */
export function plainStory({ stdout, env }: Terminal): Story {
  const paint = (name: Parameters<typeof colour>[0], text: string): string =>
    hasColours(stdout, env) ? colour(name, text) : text;
  let wasNarration = false;
  return {
    begin({ title, nodeIds }) {
      const heading = wrapped(printable(title), widthOf(stdout)).trimEnd();
      stdout.write(`${paint('bold', heading)}\n${wrapped(`Nodes: ${list(nodeIds)}`, widthOf(stdout))}\n`);
    },
    step(atMs, text, step) {
      // Print narration as a heading above the steps that follow it.
      const isNarration = step?.verb === 'say';
      const gap = isNarration && !wasNarration ? '\n' : '';
      wasNarration = isNarration;
      if (isNarration) {
        stdout.write(`${gap}${paint('bold', wrapped(text, widthOf(stdout)).trimEnd())}\n`);
        return;
      }
      const lines = wrapped(step?.isExpectation ? `ok: ${text}` : text, widthOf(stdout) - MARGIN).trimEnd();
      const shown = lines.replaceAll('\n', `\n${' '.repeat(MARGIN)}`).replace(/^ok:/, (mark) => paint('green', mark));
      stdout.write(`${seconds(atMs).padStart(MARGIN - 4)} s  ${shown}\n`);
    },
    message(arrow) {
      stdout.write(`${MESSAGE_INDENT}${paint('dim', lineOf(arrow, widthOf(stdout) - MESSAGE_INDENT.length))}\n`);
    },
    end(atMs, held) {
      stdout.write(`\n${held === 0 ? 'played' : `${plural(held, 'expectation')} held`} in ${seconds(atMs)} s\n`);
    },
    failed() {},
  };
}

export function jsonStory({ stdout }: Terminal): Story {
  const write = (fields: object): unknown => stdout.write(`${JSON.stringify(fields)}\n`);
  const place = (step: Step | undefined): object => ({ line: step?.line ?? null, verb: step?.verb ?? null });
  return {
    begin: ({ title, nodeIds }) => write({ type: 'begin', title, nodes: nodeIds }),
    step: (atMs, text, step) => write({ type: 'step', seconds: Number(seconds(atMs)), ...place(step), text }),
    message: (arrow) => write({ type: 'message', message: JSON.parse(jsonOf(arrow)) as unknown }),
    end: (atMs, held) => write({ type: 'end', seconds: Number(seconds(atMs)), held, failure: null }),
    failed: (atMs, held, text, step) =>
      write({ type: 'end', seconds: Number(seconds(atMs)), held, failure: { ...place(step), text } }),
  };
}

function seconds(ms: number): string {
  return (ms / 1_000).toFixed(1);
}
