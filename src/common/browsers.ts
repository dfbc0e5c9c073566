/**
 * The oldest supported browsers. docs/page.md lists them, and test/web/old-browsers.nightly.spec.ts checks the
 * pages against them.
 */
export const BROWSERS = {
  /** For a node's web page. These are the first versions that support every feature that the page uses. */
  page: ['chrome120', 'firefox125', 'safari17.4'],
  /** The page for phones. Phones at a school are often several years old. */
  phones: ['chrome91', 'firefox114', 'safari15'],
};
