/** A row in the header list: a single header or a collapsed range. */
type HeaderRow =
  | { readonly kind: 'header'; readonly height: number }
  | { readonly kind: 'run'; readonly from: number; readonly to: number };

/** Ranges of at most this many headers are not collapsed. */
const SHORT_RUN = 2;

/**
 * Returns the rows for heights `from` to `to` inclusive. Heights in `shown` get their own row, and the ranges between
 * them are collapsed.
 */
export function headerRows(from: number, to: number, shown: ReadonlySet<number>): HeaderRow[] {
  const rows: HeaderRow[] = [];
  const fold = (first: number, last: number): void => {
    if (last - first >= SHORT_RUN) rows.push({ kind: 'run', from: first, to: last });
    else for (let height = first; height <= last; height++) rows.push({ kind: 'header', height });
  };
  let next = from;
  for (const height of [...shown].sort((one, other) => one - other)) {
    if (height < next || height > to) continue;
    fold(next, height - 1);
    rows.push({ kind: 'header', height });
    next = height + 1;
  }
  fold(next, to);
  return rows;
}
