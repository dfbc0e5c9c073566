import { expect } from 'vitest';
import type { Example } from './manual.js';

/** A block's last command, if it only reads. A script is faster than a reader, so it may have to look again. */
const LAST_LOOK =
  /^\.\/minichain (status|forks|peers|mempool|balance|lab messages|lab status|wallet watch)\b.*(?=\n(?![^]))/m;
const LOOK_AGAIN_MS = 20_000;

/** Runs the commands, expects the lines that the page shows, and returns the output. */
export async function checkExample(
  { commands, shown }: Example,
  run: (commands: string) => Promise<{ code: number; text: string }>,
): Promise<string> {
  const result = await run(commands);
  expect(result, `${commands}\n${result.text}`).toMatchObject({ code: 0 });
  let { text } = result;
  const missing = () => shown.filter((line) => !line.test(text));
  const look = LAST_LOOK.exec(commands)?.[0];
  const deadline = Date.now() + LOOK_AGAIN_MS;
  while (missing().length > 0 && Date.now() < deadline) {
    if (look === undefined) break;
    text = result.text + (await run(look)).text;
  }
  expect.soft(missing(), `${commands}\n${text}`).toEqual([]);
  return text;
}
