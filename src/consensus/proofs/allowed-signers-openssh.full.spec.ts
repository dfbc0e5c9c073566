import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { GENESIS, versionsOf, successorOf, withVersion } from '../../../test/support/member-versions.js';
import { needOf } from '../../../test/support/programs.js';
import { removableDirectory } from '../../../test/support/removable-directory.js';
import { makeKey, ssh } from '../../../test/support/ssh.js';
import { writeExport } from '../../log/consensus/membership/export.js';
import { isValidAt, membersOf, readSigners } from './allowed-signers.js';
import { ProofError } from './proof-error.js';

const openssh = needOf('ssh-keygen');
const NAMESPACE = `minichain/${GENESIS}`;
const NAME_FORMS = [
  'acme',
  ' \tacme\t',
  '"acme"',
  'a,acme',
  '"a b,acme"',
  'a",acme"',
  '"a","acme"',
  '"acme',
  'ac"me',
  '"ac"me',
  'acme x',
];
const TIMES = [
  '20200101',
  '202001011200UTC',
  '20200231z',
  '20200101000061Z',
  '20201301Z',
  '2020',
  '19700101Z',
  '19690101Z',
  '00990101Z',
  '20990101Z',
];
const OPTIONS = [
  ...['*', 'git,minichain/*', 'git, minichain/*', 'minichain/*, git', '*,!minichain/*', '', 'a\\"b,*'].map(
    (patterns) => `namespaces="${patterns}"`,
  ),
  ...TIMES.map((time) => `valid-after="${time}"`),
  'NAMESPACES="*"',
  'namespaces=*',
  'namespaces="*",',
  ',namespaces="*"',
  'namespaces="*",,valid-after="20200101Z"',
  'namespaces="*" valid-after="20200101Z"',
  'namespaces="git",namespaces="*"',
  'valid-after="20200101Z",valid-after="20200101Z"',
  'valid-before="20200101Z",valid-before="20990101Z"',
  'valid-after="20200101Z",valid-before="20990101Z"',
  'valid-after="20260601Z",valid-before="20260601Z"',
  'cert-authority',
  'no-touch-required',
];
const LINES = [
  ...NAME_FORMS.map((names) => `${names} KEY`),
  ...OPTIONS.map((options) => `acme ${options} KEY`),
  ...['acme KEY a "comment', '"acme"KEY', 'acme KEY=', 'acme KEY\r', 'acme\u00a0KEY', 'KEY', '# stolen acme KEY'],
];

describe.skipIf(openssh.isMissing)(`members.txt and ssh-keygen${openssh.note}`, () => {
  let directory: ReturnType<typeof removableDirectory>;
  let key: string;
  const at = (name: string): string => join(directory.path, name);
  beforeAll(() => {
    directory = removableDirectory();
    const path = makeKey(directory.path);
    key = readFileSync(`${path}.pub`, 'utf8').split(' ').slice(0, 2).join(' ');
    writeFileSync(at('signature'), ssh('ssh-keygen', ['-Y', 'sign', '-f', path, '-n', NAMESPACE], 'data').out);
  });
  afterAll(() => directory.remove());

  function verify(list: string, name: string): ReturnType<typeof ssh> {
    writeFileSync(at('list'), list);
    const files = ['-f', at('list'), '-s', at('signature')];
    return ssh(
      'ssh-keygen',
      ['-Y', 'verify', ...files, '-I', name, '-n', NAMESPACE, '-O', 'verify-time=20260601Z'],
      'data',
    );
  }

  function countsForAcme(list: string): boolean {
    try {
      const lines = membersOf(readSigners(list), GENESIS).flatMap(({ keys }) => keys);
      return lines.some((line) => line.names.includes('acme') && isValidAt(line, Date.UTC(2026, 5, 1) / 1000));
    } catch (error) {
      if (error instanceof ProofError) return false;
      throw error;
    }
  }

  it.each(LINES)('agree on %j', (line) => {
    const list = `${line.replace('KEY', key)}\n`;
    expect(countsForAcme(list)).toBe(verify(list, 'acme').code === 0);
  });

  it('both read an export', () => {
    const publicKey = Buffer.from(key.split(' ')[1]!, 'base64').subarray(-32).toString('hex');
    const before = versionsOf([['bolt'], ['Acme Corp'], ['bolt:new']]);
    const members = [{ name: 'Acme Corp', key: publicKey }];
    const text = writeExport(withVersion(before, successorOf(before, [], { members }), 3_000));
    const { code, err } = verify(text, 'Acme Corp');
    expect(code).toBe(0);
    expect(err).not.toMatch(/invalid|bad options/);
    expect(readSigners(text)).toHaveLength(4);
  });
});
