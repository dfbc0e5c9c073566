export const UNTRUSTED = 'its certificate is from an authority that this machine does not know';
export const EXPIRED = 'its certificate has expired';
export const NOT_YET_VALID = 'its certificate is not valid yet';
export const NO_TLS = 'no HTTPS there';
export const OTHER_NAME = 'its certificate is for another name';
const REFUSED = 'connection refused';
export const NO_HOST = 'no such host name';
export const LOST = 'connection lost';

const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: REFUSED,
  ECONNRESET: LOST,
  EPIPE: LOST,
  ERR_STREAM_PREMATURE_CLOSE: LOST,
  UND_ERR_SOCKET: LOST,
  ENOTFOUND: NO_HOST,
  EAI_AGAIN: NO_HOST,
  EHOSTUNREACH: 'no route to this host',
  ENETUNREACH: 'no route to this network',
  DEPTH_ZERO_SELF_SIGNED_CERT: UNTRUSTED,
  SELF_SIGNED_CERT_IN_CHAIN: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: UNTRUSTED,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNTRUSTED,
  // The trusted authority has the same name as the issuer, but another key.
  CERT_SIGNATURE_FAILURE: UNTRUSTED,
  CERT_HAS_EXPIRED: EXPIRED,
  CERT_NOT_YET_VALID: NOT_YET_VALID,
  ERR_TLS_CERT_ALTNAME_INVALID: OTHER_NAME,
  EPROTO: 'the TLS handshake failed',
};

const ADVICE: ReadonlyMap<string, string> = new Map([
  [UNTRUSTED, "pass that authority's certificate as the option `ca`"],
  [OTHER_NAME, 'use a host name that the certificate lists'],
  [NO_TLS, 'use http://'],
  [LOST, 'if the node serves HTTPS, use https://'],
]);

export function connectionAdvice(error: unknown): string | undefined {
  return ADVICE.get(connectionReason(error));
}

/** Reports whether a connection failed because the client's address or authority does not match the server. */
export function isTlsFailure(error: unknown): boolean {
  return [UNTRUSTED, OTHER_NAME, NO_TLS].includes(connectionReason(error));
}

/** Reports whether a request certainly failed before any of it was sent. */
export function isConnectFailure(error: unknown): boolean {
  return isTlsFailure(error) || [REFUSED, NO_HOST].includes(connectionReason(error));
}

/**
 * Describes in a few words why a connection failed. `fetch` wraps the real error in `cause`, and a host name with
 * several addresses produces a list of errors.
 */
export function connectionReason(error: unknown): string {
  if (!isError(error)) return String(error);
  const { code, cause, message, errors } = error;
  if (errors !== undefined && errors.length > 0) return connectionReason(errors[0]);
  if (typeof code === 'string') {
    if (/wrong version number|packet length too long/.test(message)) return NO_TLS;
    return REASONS[code] ?? (code.startsWith('HPE_') ? 'no HTTP there: is it the port for other nodes?' : code);
  }
  return isError(cause) ? connectionReason(cause) : message;
}

/** Unlike `instanceof Error`, also recognises errors from another realm, such as those of `fetch` in Jest. */
function isError(value: unknown): value is Error & { readonly code?: unknown; readonly errors?: readonly unknown[] } {
  return typeof (value as Error | undefined)?.message === 'string';
}
