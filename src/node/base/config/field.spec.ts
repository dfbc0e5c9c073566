import { mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { readUserPath } from './field.js';

const nothing = (): boolean => false;

describe('a path in a setting', () => {
  it.each([
    ['data/node1', 'data/node1'],
    ['/srv/my chain', '/srv/my chain'],
    [':memory:', ':memory:'],
    ['~', homedir()],
    ['~/minichain', `${homedir()}/minichain`],
    ['$HOME/minichain', `${homedir()}/minichain`],
    ['${HOME}/minichain', `${homedir()}/minichain`],
    ['"/srv/chain"', '/srv/chain'],
    ["'~/chain'", `${homedir()}/chain`],
    ['./~/chain', './~/chain'],
    ['../$x', '../$x'],
    ['/./srv/$x', '/./srv/$x'],
    ['data~1', 'data~1'],
  ])('reads %s as %s', (text, path) => {
    expect(readUserPath(text, nothing)).toEqual({ path });
  });

  it.each([
    ['', 'without spaces around it'],
    [' data', 'without spaces around it'],
    ['" data"', 'without spaces around it'],
    ['~alice/chain', 'only ~/ is expanded to a home directory'],
    ['$HOMES/chain', 'variables are not expanded'],
    ['/srv/${NODE}/data', 'variables are not expanded'],
    ['%APPDATA%/minichain', 'variables are not expanded'],
    ['file:///srv/chain', 'not an address'],
    // In a double-quoted TOML string, the \t and \n of "C:\test\new" become a tab and a newline, as they do here.
    ['C:\test\new', 'write backslashes between single quotes'],
    ['-----BEGIN CERTIFICATE-----\nMIIB', 'not its content'],
    ...(process.platform === 'win32'
      ? []
      : [
          ['C:\\minichain', 'with / between its parts'],
          ['data\\node1', 'with / between its parts'],
        ]),
  ])('rejects %j', (text, reason) => {
    expect(readUserPath(text, nothing)).toEqual({ problem: expect.stringContaining(reason) });
  });

  it.each(['~/old', '"old"', 'a$b', '/srv/$x'])(
    'refuses to reinterpret %s if data exists at the literal path',
    (text) => {
      const used = (path: string): boolean => path === text;
      const read = readUserPath(text, used);
      const [, way] = /: to keep using it, write (.*)$/.exec('problem' in read ? read.problem : '')!;
      // The suggested path names the same location and is unambiguous.
      expect(readUserPath(way!, used)).toEqual({ path: way });
      expect(way!.replace(/^(\.|\/\.)\//, text.startsWith('/') ? '/' : '')).toBe(text);
    },
  );

  it.each(['My%20Old%20Files', 'costs $5'])('takes the name %s literally if that folder exists', (name) => {
    const folder = join(temporaryDirectory(), name);
    expect(readUserPath(`${folder}/data/node1`, nothing)).toEqual({ problem: expect.stringContaining('variables') });
    mkdirSync(folder);
    expect(readUserPath(`${folder}/data/node1`, nothing)).toEqual({ path: `${folder}/data/node1` });
    expect(readUserPath(`${folder}/$USER/node1`, nothing)).toEqual({ problem: expect.stringContaining('variables') });
  });

  it('checks the file system by default', () => {
    const literal = `${temporaryDirectory()}/$chain`;
    expect(readUserPath(literal)).toEqual({ problem: expect.not.stringContaining('there is data') });
    mkdirSync(literal);
    writeFileSync(`${literal}/node.db`, 'x');
    expect(readUserPath(literal)).toEqual({ problem: expect.stringContaining(`there is data in ${literal}`) });
  });
});
