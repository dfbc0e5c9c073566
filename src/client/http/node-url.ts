import { hideSecrets } from '../../common/text/hide-secrets.js';
import { ignoringErrors } from '../../common/ignoring-errors.js';
import { MinichainError } from '../minichain-error.js';

interface NodeUrl {
  /** The address without credentials and without a trailing slash. */
  readonly url: string;
  readonly password: string | undefined;
}

const LOOPBACK = /^(localhost|\[::1\])$/;
/** Characters outside printable ASCII. A copied address may contain invisible ones, so error messages escape them. */
const NON_PRINTABLE = /[^\x20-\x7e]/g;

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/**
 * Parses an address as users paste it: surrounded by spaces, quotes or angle brackets, or copied from the node's web
 * page.
 * @throws MinichainError `bad-url`
 */
export function parseUrl(given: string): NodeUrl {
  const text = given.trim().replace(/^(["'<])(.*)["'>]$/, '$2');
  const [, port] = /^(?:https?:\/\/)?:?(\d+)\/?$/.exec(text) ?? [];
  if (port !== undefined) {
    throw new MinichainError({ code: 'bad-url', detail: `${port} is a port without a host: write localhost:${port}` });
  }
  const address = (text.includes('://') ? text : `http://${text}`).replace(/(\?[^#]*)?#\/.*$/, '');
  // URL.parse() would be simpler, but older browsers do not have it.
  const url = URL.canParse(address) ? new URL(address) : null;
  // A password such as `12/secret` would pass as a port and a path, and then appear in messages.
  const hasStrayCredentials = /^\w+:\/\/[^/]*:\d*\/.+@/.test(address) || (url?.username !== '' && url?.password === '');
  if (url && /^https?:$/.test(url.protocol) && !url.search && !url.hash && !hasStrayCredentials) {
    // The token may contain a literal percent sign.
    const password =
      url.password === '' ? undefined : (ignoringErrors(() => decodeURIComponent(url.password)) ?? url.password);
    return { url: (url.origin + url.pathname).replace(/\/+$/, ''), password };
  }
  const shown = JSON.stringify(hideSecrets(given)).replace(NON_PRINTABLE, escaped);
  const hint = given.includes('@') ? '; a token in an address must be its password, percent-encoded' : '';
  throw new MinichainError({
    code: 'bad-url',
    detail: `a node's address looks like http://127.0.0.1:8091, got ${shown}${hint}`,
  });
}

/**
 * Reports whether a token that was given for one URL may go to the other. The ports may differ, as in a local cluster.
 * The schemes may not, so that a token for HTTPS never travels unencrypted.
 */
export function isSameHost(one: string, other: string): boolean {
  const hostOf = ({ protocol, hostname }: URL): string => protocol + hostname.replace(LOOPBACK, '127.0.0.1');
  return hostOf(new URL(one)) === hostOf(new URL(other));
}

/** Reports whether two URLs refer to the same server, treating the names of the loopback address as equal. */
export function isSameAddress(one: string, other: string): boolean {
  return isSameHost(one, other) && new URL(one).port === new URL(other).port;
}
