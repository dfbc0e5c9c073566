import { parseTOML, type AST } from 'toml-eslint-parser';

/** The keys and array indices that lead to a value, such as `steps`, 3, `on`. */
export type Path = readonly (string | number)[];

/** A value in the document. */
interface Place {
  /** The first line that names the value. */
  readonly line: number;
  /** The values inside a table or an array, by key or index. */
  inner?: Map<string | number, Place>;
}

/** Maps each value in a TOML document to its line number. This is needed because smol-toml keeps no positions. */
export class TomlLines {
  readonly #root: Place = { line: 1 };

  /** @param toml a valid document. */
  constructor(toml: string) {
    for (const node of parseTOML(toml, { tomlVersion: '1.1' }).body[0].body) visit(node, this.#root);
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
}

function visit(node: AST.TOMLTable | AST.TOMLKeyValue | AST.TOMLContentNode, outer: Place): void {
  if (node.type === 'TOMLKeyValue') {
    const path = node.key.keys.map((key) => (key.type === 'TOMLBare' ? key.name : key.value));
    visit(node.value, enter(outer, path, node));
  } else if (node.type === 'TOMLArray') {
    for (const [at, item] of node.elements.entries()) visit(item, enter(outer, [at], item));
  } else if (node.type !== 'TOMLValue') {
    const table = node.type === 'TOMLTable' ? enter(outer, node.resolvedKey, node) : outer;
    for (const pair of node.body) visit(pair, table);
  }
}

/** Returns the value at this path. Values that are new on the way get the line of `node`. */
function enter(start: Place, path: Path, node: AST.TOMLNode): Place {
  return path.reduce((outer: Place, part) => {
    outer.inner ??= new Map();
    const place = outer.inner.get(part) ?? { line: node.loc.start.line };
    outer.inner.set(part, place);
    return place;
  }, start);
}
