import { hasPrivateKey } from './has-private-key.js';
import { t } from './texts.js';

declare function confirm(question: string): boolean;

/**
 * Asks in the browser's own dialog before a text with a private key goes into a chain.
 * @throws Error for the reader, if the reader declines.
 */
export function checkMayPublish(text: string): void {
  if (hasPrivateKey(text) && !confirm(t('both.privateKey.question'))) throw new Error(t('both.privateKey.declined'));
}
