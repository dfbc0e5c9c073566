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

/** Maps each value in a TOML document to its line number. This is needed because the TOML parser keeps no positions. */
export class TomlLines {
  readonly #lines = new Map<string, number>();
  readonly #tokens: readonly Token[];
  /** Number of tables seen so far in each [[name]] array. */
  readonly #lengths = new Map<string, number>();
  #next = 0;

  /** @param toml a valid document. */
  constructor(toml: string) {
    this.#tokens = tokensOf(toml);
    let table: Path = [];
    while (this.#skip('\n')) {
      if (this.#peek === '[') table = this.#header();
      else this.#pair(table);
    }
  }

  /** Returns the line of this value, or of the nearest enclosing value whose line is known. */
  lineOf(path: Path): number {
    return this.#lines.get(nameOf(path)) ?? (path.length === 0 ? 1 : this.lineOf(path.slice(0, -1)));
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
  #header(): Path {
    const { line } = this.#take();
    const isList = this.#peek === '[';
    if (isList) this.#take();
    const names = this.#key();
    this.#skip(']');
    let path: Path = [];
    for (const name of names) {
      path = [...path, name];
      const isLast = path.filter((part) => typeof part === 'string').length === names.length;
      const length = this.#lengths.get(nameOf(path));
      if (isList && isLast) {
        this.#lengths.set(nameOf(path), (length ?? 0) + 1);
        path = [...path, length ?? 0];
      } else if (length !== undefined) path = [...path, length - 1];
    }
    this.#lines.set(nameOf(path), line);
    return path;
  }

  /** Parses `name = value`. */
  #pair(table: Path): void {
    const { line } = this.#tokens[this.#next]!;
    const path = [...table, ...this.#key()];
    this.#lines.set(nameOf(path), line);
    this.#take();
    this.#value(path);
  }

  #key(): string[] {
    const names = [];
    do {
      this.#skip('.');
      names.push(this.#take().text.replace(/^(["'])(.*)\1$/, '$2'));
    } while (this.#peek === '.');
    return names;
  }

  #value(path: Path): void {
    const { text } = this.#take();
    if (text === '[') {
      for (let index = 0; this.#skip('\n', ',') && this.#peek !== ']'; index++) {
        const item = [...path, index];
        this.#lines.set(nameOf(item), this.#tokens[this.#next]!.line);
        this.#value(item);
      }
      this.#take();
    } else if (text === '{') {
      while (this.#skip('\n', ',') && this.#peek !== '}') this.#pair(path);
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

function nameOf(path: Path): string {
  return path.join('\0');
}
