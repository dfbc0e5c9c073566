const HIDDEN = '***';
/** Extends to the last "@", because a password that was not percent-encoded may contain any character. */
const USER_INFO = /^(?:([^:]*:\/\/)|(?=.*:.*@|.*@.*:\d)).*@/s;
const SECRET_PARAMETER = /([?&#][\w-]*(?:token|password|secret|api[_-]?key|auth)=)[^&\s'"]+/gi;

/**
 * Hides the user, the password and secret query parameters of an address, so that a message can quote it. The address
 * need not be valid. The user is hidden too, because people put tokens there.
 */
export function hideSecrets(address: string): string {
  return address.replace(USER_INFO, `$1${HIDDEN}@`).replace(SECRET_PARAMETER, `$1${HIDDEN}`);
}
