/**
 * The oldest supported browsers. docs/page.md lists them, and test/web/old-browsers.full.spec.ts checks the
 * pages against them.
 */
export const BROWSERS = {
  /** For a node's web page and minichain.html. These are the first versions with every feature that the page uses. */
  page: ['chrome120', 'firefox125', 'safari17.4'],
  /** The page for phones. Phones at a school are often several years old. */
  phones: ['chrome91', 'firefox114', 'safari15'],
};

/** The newest APIs that each page needs. A browser without them is told that it is too old. */
export const NEWEST_APIS: Record<keyof typeof BROWSERS, readonly string[]> = {
  page: ['URL.canParse', 'Promise.withResolvers', 'Intl.Segmenter', 'Array.prototype.toSorted'],
  phones: ['Worker', 'EventSource', 'Intl.ListFormat'],
};
