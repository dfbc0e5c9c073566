const UNTRUSTED = 'its certificate is from an authority that this machine does not know';
const NO_TLS = 'no HTTPS there';

const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection lost',
  EPIPE: 'connection lost',
  ERR_STREAM_PREMATURE_CLOSE: 'connection lost',
  UND_ERR_SOCKET: 'connection lost',
  ENOTFOUND: 'no such host name',
  EAI_AGAIN: 'no such host name',
  EHOSTUNREACH: 'no route to this host',
  ENETUNREACH: 'no route to this network',
  DEPTH_ZERO_SELF_SIGNED_CERT: UNTRUSTED,
  SELF_SIGNED_CERT_IN_CHAIN: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: UNTRUSTED,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNTRUSTED,
  CERT_HAS_EXPIRED: 'its certificate has expired',
  CERT_NOT_YET_VALID: 'its certificate is not valid yet',
  ERR_TLS_CERT_ALTNAME_INVALID: 'its certificate is for another name',
  EPROTO: 'the TLS handshake failed',
};

/**
 * Describes in a few words why a connection failed. `fetch` wraps the real error in `cause`, and a host name with
 * several addresses produces a list of errors. The command line matches these phrases to choose a hint.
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
