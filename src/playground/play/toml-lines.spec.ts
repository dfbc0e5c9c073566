import { parse } from 'smol-toml';
import { describe, expect, it } from 'vitest';
import { TomlLines, type Path } from './toml-lines.js';

/** Returns the line numbers of these values. `toml` must be valid. */
function linesOf(toml: string, ...paths: readonly Path[]): number[] {
  parse(toml);
  const lines = new TomlLines(toml);
  return paths.map((path) => lines.lineOf(path));
}

describe('TomlLines', () => {
  it('finds keys and array items on one line or several', () => {
    const toml = 'a = 1.5\nb = [\n  { c = 1, d = [1,\n 2] }, # e = [\n  "x",\n]\nf.g = 1979-05-27 07:32:00\n"h i" = 2';
    const paths = [['a'], ['b'], ['b', 0, 'd'], ['b', 0, 'd', 1], ['b', 1], ['f', 'g'], ['h i']];
    expect(linesOf(toml, ...paths)).toEqual([1, 2, 3, 4, 5, 7, 8]);
  });

  it('finds tables under headers, including arrays of tables', () => {
    const toml = 'a = 1\n[[s]]\nx = 1\n\n[[s]]\ny = 1\n[s.t]\nz = 2\n[u]\nv = 3\n';
    const paths = [
      ['s', 0],
      ['s', 0, 'x'],
      ['s', 1],
      ['s', 1, 'y'],
      ['s', 1, 't', 'z'],
      ['u', 'v'],
    ];
    expect(linesOf(toml, ...paths)).toEqual([2, 3, 5, 6, 8, 10]);
  });

  it('ignores TOML syntax inside strings', () => {
    const toml = [
      'a = """\n[x]\n"b" = \\"""\n""" # """',
      "b = '''\n'' ] }\n'''",
      'c = "\\"#"',
      "d = 'C:\\'",
      'e = [ "]", "}", \'"\' ]',
      'f = 1',
    ];
    expect(linesOf(toml.join('\n'), ['a'], ['b'], ['c'], ['d'], ['e', 2], ['f'])).toEqual([1, 5, 8, 9, 10, 11]);
  });

  it('falls back to the line of the enclosing value', () => {
    expect(linesOf('\na = [\n1]', ['a', 0, 'on', 3], ['b'])).toEqual([3, 1]);
  });

  it('counts Windows line endings', () => {
    expect(linesOf('a = 1\r\n\r\nb = [\r\n  1,\r\n]\r\nc = 2\r\n', ['b'], ['b', 0], ['c'])).toEqual([3, 4, 6]);
  });
});
