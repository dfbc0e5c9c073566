/** The first or last line of a PEM, OpenSSH or PGP key, the start of an OpenSSH key without them, and PuTTY's. */
const PRIVATE_KEY = /\b(BEGIN|END) [A-Z\d ]{0,30}PRIVATE KEY|b3BlbnNzaC1rZXktdjE|PuTTY-User-Key-File/;

/** Reports whether a text contains a private key of any type, even a damaged one or one with a passphrase. */
export function hasPrivateKey(text: string): boolean {
  return PRIVATE_KEY.test(text);
}
