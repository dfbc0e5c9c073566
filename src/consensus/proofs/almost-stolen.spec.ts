import { expect, it } from 'vitest';
import { memberLine } from '../../../test/support/tlog.js';
import { readSignerFile } from './allowed-signers.js';

const LINE = memberLine('alice').trim();
const { fingerprint } = readSignerFile(LINE).lines[0]!;
const MARKS = ['# Stolen', '# stolen:', '## stolen', '# STOLEN KEY -', '#\u00a0stolen', '# stollen', '# revoked'];

it.each([
  ...MARKS.map((mark) => `${mark} ${LINE}`),
  `${LINE} # stolen`,
  `# ${LINE} (stolen)`,
  `# stolen ${fingerprint}`,
  '# stolen alice',
  '# stolen',
])('warns about "%s" until the key is declared stolen', (line) => {
  const text = `${LINE}\r\n${line}\r\n`;
  expect(readSignerFile(text)).toMatchObject({ stolen: [], warnings: [expect.stringMatching(/^line 2 /)] });
  expect(readSignerFile(`${text}# stolen ${LINE}`).warnings).toEqual([]);
});

it.each([`# ${LINE}`, '# stolen keys go below', '# Tell alice if a key is stolen', memberLine('stolen-cars')])(
  'does not warn about "%s"',
  (line) => {
    expect(readSignerFile(`${LINE}\n${line}`).warnings).toEqual([]);
  },
);
