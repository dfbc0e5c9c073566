import { z } from 'zod';
import { expected } from '../../../base/common/http/http-input.js';
import { HttpProblem } from '../../../base/common/http/http-problem.js';
import type { Hash } from '../../../../consensus/codec.js';
import { decodeArmour, signatureNamespace, type KeyAndSignature } from '../../../../consensus/ssh-signature.js';

/**
 * Maximum length of an SSH signature in its ASCII-armoured text form. Such a signature has about 400 characters for an
 * Ed25519 key, and 3,000 for a large RSA key.
 */
const MAX_ARMOUR_CHARS = 8_192;
const MAX_SHOWN_CHARS = 100;

const armourError = expected(`an SSH signature of at most ${MAX_ARMOUR_CHARS} characters, as ssh-keygen writes it`);

/** The `signature` field in the body of POST /blocks. */
export const armourSchema = z
  .string({ error: armourError })
  .max(MAX_ARMOUR_CHARS, { error: armourError })
  .meta({
    openapi: {
      type: 'string',
      maxLength: MAX_ARMOUR_CHARS,
      description:
        'The output of `ssh-keygen -Y sign -n minichain/<hash of the genesis> -f KEY FILE` for a file that contains exactly `data`. The key must be an Ed25519 key. The key and signature determine the id.',
      example: '-----BEGIN SSH SIGNATURE-----\nU1NIU0lHAAAA...\n-----END SSH SIGNATURE-----\n',
    },
  });

const FINGERPRINT = 'the SHA256 fingerprint of a key as `ssh-keygen -l` prints it';
const fingerprintError = expected(`${FINGERPRINT}, such as SHA256: and 43 characters`);

const AUTHOR_DOC = {
  type: 'string',
  pattern: '^SHA256:[A-Za-z0-9+/]{43}$',
  description: `Only entries that this key signed: ${FINGERPRINT}.`,
};

/**
 * The `author` query parameter. Query string decoding turns a "+" into a space. Fingerprints contain no spaces, so each
 * space is converted back to "+".
 */
export const authorText = z
  .string({ error: fingerprintError })
  .transform((text) => text.replaceAll(' ', '+'))
  .pipe(z.string().regex(/^SHA256:[A-Za-z0-9+/]{43}$/, { error: fingerprintError }))
  .meta({ openapi: AUTHOR_DOC });

/** Only a required parameter gets an example, because /docs sends every example. */
export const requiredAuthorText = authorText.meta({ openapi: { ...AUTHOR_DOC, example: `SHA256:${'A'.repeat(43)}` } });

/**
 * Extracts the key and signature from an armoured SSH signature, which must be for the network with this genesis hash.
 * @param name the field name to use in messages.
 * @throws HttpProblem `bad-signature-armour` (400), `unsupported-signature` or `wrong-namespace` (422).
 */
export function readArmour(armour: string, genesis: Hash, name = 'signature'): KeyAndSignature {
  const decoded = decodeArmour(armour);
  if (decoded.kind === 'malformed') {
    throw new HttpProblem(400, 'bad-signature-armour', `${name}: this is not an SSH signature: ${decoded.reason}`);
  }
  if (decoded.kind === 'unsupported') {
    throw new HttpProblem(422, 'unsupported-signature', `${name}: ${decoded.reason}`);
  }
  const namespace = signatureNamespace(genesis);
  if (decoded.namespace !== namespace) {
    const found = decoded.namespace.slice(0, MAX_SHOWN_CHARS);
    const what = found.startsWith('minichain/') ? 'another network' : 'another purpose';
    throw new HttpProblem(
      422,
      'wrong-namespace',
      `${name}: it was made for ${what}, in the namespace ${JSON.stringify(found)}; sign with -n ${namespace}`,
      {},
      { found, expected: namespace },
    );
  }
  return decoded;
}
