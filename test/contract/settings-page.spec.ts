// Generates docs/settings.md from the schema. `npm run docs` rewrites the page.
import { expect, it } from 'vitest';
import { SECTIONS, SETTINGS, type Setting } from '../../src/node/base/config/schema.js';

const INTRODUCTION = `# Settings

<!-- Generated from src/node/base/config/schema.ts by \`npm run docs\`. Do not edit. -->

A node reads a TOML file (\`--config\`, or \`-\` for standard input) and environment variables, which take precedence. \`node.http_port\` is \`MINICHAIN_NODE_HTTP_PORT\`, and lists in variables are separated by commas. Unknown names are errors, except in variables that start with \`OPTIONAL_MINICHAIN_\`. These let one deployment file serve several versions, and yield to the file and to ordinary variables. The file may have up to 1 MiB, and 16 levels of nesting.

Paths are relative to the working directory, and may start with \`~/\` or \`$HOME/\`. \`minichain init\` writes a commented file, and \`minichain check-config\` checks one without starting a node.
`;

/** The valid values of a number or an enumeration, taken from the error that the field reports for a wrong type. */
function valuesOf({ field }: Setting): string {
  const expected = field.schema.safeParse(null).error?.issues[0]?.message.replace(/^must be /, '') ?? '';
  if (/^(0 or )?a whole number from/.test(expected)) return expected.replace('a whole number from ', '');
  return /^"\w+"(, | or )/.test(expected) ? expected.replaceAll('"', '`') : '';
}

function rowOf(setting: Setting): string {
  const { shownFallback, doc } = setting.field;
  const cells = [`\`${setting.key}\``, shownFallback, valuesOf(setting), doc];
  return `| ${cells.map((cell) => cell.replace(/[<*|]/g, '\\$&')).join(' | ')} |\n`;
}

function tableOf(section: string): string {
  const rows = SETTINGS.filter((setting) => setting.section === section).map(rowOf);
  return `\n## [${section}]\n\n| Key | Default | Range | Meaning |\n| --- | --- | --- | --- |\n${rows.join('')}`;
}

it('docs/settings.md matches the schema; if not, run `npm run docs`', async () => {
  await expect(INTRODUCTION + Object.keys(SECTIONS).map(tableOf).join('')).toMatchFileSnapshot(
    '../../docs/settings.md',
  );
});
