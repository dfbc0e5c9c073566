import { expect, it } from 'vitest';
import { memberLine } from '../../../test/support/tlog.js';
import { MAX_SIGNERS_BYTES, readSignerFile } from './allowed-signers.js';

const [ACME, BOLT] = [memberLine('"Acme Corp"'), memberLine('bolt')];
const TEXT = `# stolen ssh-ed25519 keys are listed below\n${ACME}\n# stolen ${BOLT}`;

it.each([
  ['text', TEXT],
  ['CR', TEXT.replaceAll('\n', '\r')],
  ['UTF-8 with a BOM and CRLF', Buffer.from(`\ufeff${TEXT.replaceAll('\n', '\r\n')}`)],
  ['concatenated files with BOMs', TEXT.replaceAll('\n', '\n\ufeff')],
  ['UTF-16LE', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
  ['UTF-16BE', Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16()],
])('reads %s', (_, file) => {
  expect(readSignerFile(file)).toMatchObject({
    lines: [{ names: ['Acme Corp'], lineNumber: 2 }],
    stolen: [{ names: ['bolt'], lineNumber: 4 }],
  });
});

it.each([
  [`\n${ACME.trimEnd()} ${BOLT}`, /^line 2 .* several keys/],
  [`${ACME.trimEnd()}${BOLT}`, /^line 1 .* several keys/],
  [`${ACME}\n# stolen ${BOLT.slice(0, -3)}`, /^line 3 .* corrupt key/],
  [`\u00a0${BOLT}`, /^line 1 .* looks like a space/],
  ['#'.repeat(MAX_SIGNERS_BYTES + 1), /larger than 1 MiB/],
])('rejects the invalid file %#', (text, reason) => {
  expect(() => readSignerFile(text)).toThrow(reason);
});
