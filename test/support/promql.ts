import { parser } from '@prometheus-io/lezer-promql';
import type { SyntaxNode } from '@lezer/common';

export interface LabelMatcher {
  readonly label: string;
  readonly op: string;
  readonly value: string;
}

/** One set of series that an expression reads. */
export interface Selector {
  readonly metric: string;
  readonly matchers: readonly LabelMatcher[];
}

/** The labels by which an expression groups or joins the series of `selectors`. */
export interface Grouping {
  readonly labels: readonly string[];
  readonly selectors: readonly Selector[];
}

const COMPARISONS: ReadonlySet<string> = new Set(['Eql', 'Neq', 'Gtr', 'Gte', 'Lss', 'Lte']);

/** A PromQL expression, parsed as far as the dashboard and alert checks need. */
export class PromQuery {
  readonly #root: SyntaxNode;

  /** @throws Error with the position of the first syntax error. */
  constructor(readonly expr: string) {
    this.#root = parser.parse(expr).topNode;
    for (const node of descendants(this.#root)) {
      if (!node.type.isError) continue;
      throw new Error(
        `not PromQL at character ${node.from}: ${expr.slice(node.from) || 'it ends too early'} (${expr})`,
      );
    }
  }

  get selectors(): Selector[] {
    return this.#selectorsIn(this.#root);
  }

  get groupings(): Grouping[] {
    return [...descendants(this.#root)]
      .filter(({ name }) => name === 'GroupingLabels')
      .map((node) => ({
        labels: node.getChildren('LabelName').map((label) => this.#text(label)),
        // The parent is the modifier or matching clause, and the grandparent is the expression that it modifies.
        selectors: this.#selectorsIn(node.parent!.parent!),
      }));
  }

  /**
   * The expression with its threshold comparisons removed. Querying it returns the value that an alert watches, even if
   * the alert is not firing.
   */
  get measured(): string {
    return this.#measured(this.#root.firstChild!);
  }

  #measured(node: SyntaxNode): string {
    if (node.name === 'ParenExpr') return `(${this.#measured(node.firstChild!)})`;
    if (node.name !== 'BinaryExpr') return this.#text(node);
    const [left, operator, right] = [node.firstChild!, node.firstChild!.nextSibling!, node.lastChild!];
    if (COMPARISONS.has(operator.name) && right.name === 'NumberDurationLiteral') return this.#measured(left);
    // `unless` only filters its left side, so drop the filter.
    if (operator.name === 'Unless') return this.#measured(left);
    const between = this.expr.slice(left.to, right.from);
    return `${this.#measured(left)}${between}${this.#measured(right)}`;
  }

  #selectorsIn(node: SyntaxNode): Selector[] {
    return [...descendants(node)]
      .filter(({ name }) => name === 'VectorSelector')
      .map((selector) => {
        const metric = selector.getChild('Identifier');
        if (metric === null) throw new Error(`a selector without a metric's name: ${this.#text(selector)}`);
        const matchers = selector.getChild('LabelMatchers')?.getChildren('UnquotedLabelMatcher') ?? [];
        return { metric: this.#text(metric), matchers: matchers.map((matcher) => this.#matcher(matcher)) };
      });
  }

  #matcher(node: SyntaxNode): LabelMatcher {
    const [label, op, value] = ['LabelName', 'MatchOp', 'StringLiteral'].map((name) =>
      this.#text(node.getChild(name)!),
    );
    return { label: label!, op: op!, value: JSON.parse(value!) as string };
  }

  #text({ from, to }: SyntaxNode): string {
    return this.expr.slice(from, to);
  }
}

function* descendants(node: SyntaxNode): Iterable<SyntaxNode> {
  yield node;
  for (let child = node.firstChild; child !== null; child = child.nextSibling) yield* descendants(child);
}
