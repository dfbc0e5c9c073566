/**
 * Matches one token: a comment, one of the four kinds of string, punctuation, a line break, or a bare name, number or
 * date.
 */
const TOKEN =
  /#[^\n]*|"""(?:\\[^]|[^\\])*?"{3,5}(?!")|'''[^]*?'{3,5}(?!')|"(?:\\.|[^"\\\n])*"|'[^'\n]*'|[[\]{}=,.\n]|[^\s#"'[\]{}=,.]+/g;

interface Token {
  readonly text: string;
  readonly line: number;
}

/** The keys and array indices that lead to a value, such as `steps`, 3, `on`. */
export type Path = readonly (string | number)[];

/** A value in the document. */
interface Place {
  /** The first line that names the value. */
  readonly line: number;
  /** The values inside a table or an array, by key or index. */
  inner?: Map<string | number, Place>;
}

/** Maps each value in a TOML document to its line number. This is needed because the TOML parser keeps no positions. */
export class TomlLines {
  readonly #root: Place = { line: 1 };
  readonly #tokens: readonly Token[];
  #next = 0;

  /** @param toml a valid document. */
  constructor(toml: string) {
    this.#tokens = tokensOf(toml);
    let table = this.#root;
    while (this.#skip('\n')) {
      if (this.#peek === '[') table = this.#header();
      else this.#pair(table);
    }
  }

  /** Returns the line of this value, or of the nearest enclosing value whose line is known. */
  lineOf(path: Path): number {
    let place = this.#root;
    for (const part of path) {
      const inner = place.inner?.get(part);
      if (inner === undefined) break;
      place = inner;
    }
    return place.line;
  }

  get #peek(): string | undefined {
    return this.#tokens[this.#next]?.text;
  }

  #take(): Token {
    return this.#tokens[this.#next++]!;
  }

  /** Skips any of these tokens. Returns false at the end of the document. */
  #skip(...texts: readonly string[]): boolean {
    while (this.#peek !== undefined && texts.includes(this.#peek)) this.#next++;
    return this.#peek !== undefined;
  }

  /** Parses `[name]` or `[[name]]`. */
  #header(): Place {
    const { line } = this.#take();
    const isList = this.#peek === '[';
    if (isList) this.#take();
    const named = this.#key().reduce((outer, name) => enter(lastItemOf(outer) ?? outer, name, line), this.#root);
    this.#skip(']');
    return isList ? append(named, line) : named;
  }

  /** Parses `name = value`. */
  #pair(table: Place): void {
    const { line } = this.#tokens[this.#next]!;
    const place = this.#key().reduce((outer, name) => enter(outer, name, line), table);
    this.#take();
    this.#value(place);
  }

  #key(): string[] {
    const names = [];
    do {
      this.#skip('.');
      names.push(this.#take().text.replace(/^(["'])(.*)\1$/, '$2'));
    } while (this.#peek === '.');
    return names;
  }

  #value(place: Place): void {
    const { text } = this.#take();
    if (text === '[') {
      while (this.#skip('\n', ',') && this.#peek !== ']') this.#value(append(place, this.#tokens[this.#next]!.line));
      this.#take();
    } else if (text === '{') {
      while (this.#skip('\n', ',') && this.#peek !== '}') this.#pair(place);
      this.#take();
    } else {
      // A scalar can span several tokens: a date may contain a space, and a number a decimal point.
      while (this.#peek !== undefined && !/^[\]},\n]$/.test(this.#peek)) this.#take();
    }
  }
}

function tokensOf(toml: string): Token[] {
  const tokens: Token[] = [];
  let line = 1;
  let end = 0;
  for (const { 0: text, index } of toml.matchAll(TOKEN)) {
    line += breaksIn(toml.slice(end, index));
    if (!text.startsWith('#')) tokens.push({ text, line });
    line += breaksIn(text);
    end = index + text.length;
  }
  return tokens;
}

function breaksIn(text: string): number {
  return text.split('\n').length - 1;
}

/** Returns the value with this key or index, and creates it on this line if it is new. */
function enter(outer: Place, part: string | number, line: number): Place {
  outer.inner ??= new Map();
  const place = outer.inner.get(part) ?? { line };
  outer.inner.set(part, place);
  return place;
}

function append(array: Place, line: number): Place {
  return enter(array, array.inner?.size ?? 0, line);
}

/** Returns undefined if the value is not an array. */
function lastItemOf({ inner }: Place): Place | undefined {
  return inner?.get(inner.size - 1);
}
