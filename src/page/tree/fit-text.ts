// Shortens the texts on a block's card, because SVG has no `text-overflow`.

export type Fits = (text: string) => boolean;

const PAYMENT = /^(?<payer>.*?) → (?<payee>.*?) (?<amount>\d+(?:[.,]\d+)?)(?<others>, .*)?$/;

const characters = new Intl.Segmenter();

export function fit(text: string, fits: Fits): string {
  if (fits(text)) return text;
  let start = '';
  for (const { segment } of characters.segment(text)) {
    if (!fits(`${start}${segment}…`)) break;
    start += segment;
  }
  // A shortened key ends with an ellipsis of its own.
  return `${start.trimEnd().replace(/…$/, '')}…`;
}

/**
 * Shortens a line such as "alice → bob 12.50": first the payer, and then the payee. The amount stays whole, because a
 * part of it would read as another amount.
 */
export function fitPayment(line: string, fits: Fits): string {
  const parts = PAYMENT.exec(line)?.groups;
  if (parts === undefined || fits(line)) return fit(line, fits);
  const { payer = '', payee = '', amount = '', others } = parts;
  const toPayee = (name: string): string => `→ ${name} ${amount}${others === undefined ? '' : ', …'}`;
  const shortPayer = fit(payer, (name) => fits(`${name} ${toPayee(payee)}`));
  if (shortPayer !== '…') return `${shortPayer} ${toPayee(payee)}`;
  return toPayee(fit(payee, (name) => fits(toPayee(name))));
}
