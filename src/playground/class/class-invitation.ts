import { renderUnicodeCompact } from 'uqr';
import { wrapped } from '../../cli/kit/output/format.js';
import { colour, hasColours, widthOf, type Terminal } from '../../cli/kit/output/terminal.js';

const MAX_COLUMNS = 80;

/** Returns the usual reasons why phones cannot connect, each with its symptom and remedy. */
function troubles(port: number): readonly (readonly [string, string])[] {
  return [
    ['Mobile data', 'One phone fails while others work: it is not on this Wi-Fi. Switch its mobile data off.'],
    ['Login page', "The phone shows the Wi-Fi's login page: log in there, then scan the code again."],
    ['Firewall', `The link opens on this machine but not on any phone: allow TCP port ${port} in the firewall.`],
    [
      'Guest network',
      'The firewall is open but no phone can connect: the Wi-Fi keeps devices apart (client isolation). Use the hotspot of a phone or of this machine, and start the class again.',
    ],
  ];
}

export function classInvitation(link: string, page: string, { stdout, env }: Terminal): string {
  const isColoured = hasColours(stdout, env);
  // Use white on black regardless of the terminal's theme, because many phones cannot read an inverted QR code.
  const code = renderUnicodeCompact(link, { border: 2 })
    .split('\n')
    .map((line) => `  ${isColoured ? colour(['whiteBright', 'bgBlack'], line) : line}\n`)
    .join('');
  const width = Math.min(MAX_COLUMNS, widthOf(stdout));
  const list = troubles(Number(new URL(link).port)).map(([name, text]) => {
    const margin = ' '.repeat(17);
    return `  ${name.padEnd(15)}${wrapped(text, width - margin.length)
      .trimEnd()
      .replaceAll('\n', `\n${margin}`)}\n`;
  });
  return [
    '',
    'Phones join with this code, or at the link:',
    '',
    code,
    `  ${link}`,
    '',
    `On the projector:  ${page}/?present`,
    `For you:           ${page}`,
    '',
    'If a phone cannot connect:',
    ...list.map((line) => line.trimEnd()),
    '',
    'Ctrl-C ends the lesson.',
    '',
    '',
  ].join('\n');
}
