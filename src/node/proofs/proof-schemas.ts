import { z } from 'zod';
import { PROOF_FORMS } from '../../consensus/proofs/formats.js';
import { blockReferenceSchema, hashSchema, networkSchema } from '../chain/views/chain-schemas.js';
import { expected, hashText } from '../common/http-input.js';
import { JSON_PROOF_VERSIONS } from '../../consensus/proofs/work/json-proof.js';

const signersError = expected('up to 100 SHA256 fingerprints of keys, separated by commas');

/** The query of GET /transactions/:id/proof. */
export const proofQuerySchema = z
  .object({
    format: z
      .enum(PROOF_FORMS, { error: expected('json, ots, merkleblock or tlog') })
      .meta({
        description:
          '`json`: with headers, complete in itself. `ots`: an OpenTimestamps file. `merkleblock`: as hex digits, as gettxoutproof of Bitcoin Core gives it. `tlog`: final, and signed by the members (c2sp.org/tlog-proof).',
        default: 'json',
      })
      .optional(),
    headers: z
      .enum(['all', 'checkpoint', 'block', 'signed'], { error: expected('all, checkpoint, block or signed') })
      .meta({
        description:
          'Of `json`: where the headers begin. `all`: after the genesis. `checkpoint`: after the highest checkpoint of this node below the block; without one, after the genesis. `block`: with that of the block itself. `signed`: as `block`, up to the blocks that witnesses have signed, with their signatures (version 2).',
        default: 'all',
      })
      .optional(),
    signers: z
      .string({ error: signersError })
      // In a query string "+" means a space, which no fingerprint has.
      .transform((text) => text.replaceAll(' ', '+'))
      .pipe(z.string().regex(/^SHA256:[A-Za-z0-9+/]{43}(,SHA256:[A-Za-z0-9+/]{43}){0,99}$/, { error: signersError }))
      .meta({
        openapi: {
          type: 'string',
          description:
            'With `headers=signed`: fingerprints of up to 100 keys, separated by commas, whose signatures are wanted; by default those of the keys that signed first.',
        },
      })
      .optional(),
    stamped: z
      .enum(['entry', 'file'], { error: expected('entry or file') })
      .meta({
        description: 'Of `ots`: what the stamped file is. `file`: the one whose SHA-256 is the salt of the entry.',
        default: 'entry',
      })
      .optional(),
    anchor: z
      .literal('bitcoin', { error: expected('bitcoin') })
      .meta({
        description:
          'Of `ots`: the file leads on to Bitcoin, by an anchor of this node, for `ots verify`. Without it, the file ends with the block of this network.',
      })
      .optional(),
    block: hashText('the hash of the block that the entry was in')
      .meta({
        openapi: {
          type: 'string',
          pattern: '^[0-9a-fA-F]{64}$',
          description: 'The block of an older proof: 409 `block-undone` unless the entry is in this block still.',
        },
      })
      .optional(),
  })
  .superRefine(({ format = 'json', headers, stamped, signers, anchor }, context) => {
    const without = (name: 'headers' | 'stamped' | 'anchor', form: string): void => {
      context.addIssue({
        code: 'custom',
        path: [name],
        message: `only with format=${form}, not with format=${format}`,
      });
    };
    if (headers !== undefined && format !== 'json') without('headers', 'json');
    if (signers !== undefined && headers !== 'signed') {
      context.addIssue({ code: 'custom', path: ['signers'], message: 'only with headers=signed' });
    }
    if (stamped !== undefined && format !== 'ots') without('stamped', 'ots');
    if (anchor !== undefined && format !== 'ots') without('anchor', 'ots');
  });

export type ProofQuery = z.infer<typeof proofQuerySchema>;

const placeSchema = z.object({ height: z.int(), hash: hashSchema });

const proofNetworkSchema = networkSchema.pick({
  ruleSet: true,
  network: true,
  limitBits: true,
  retargetInterval: true,
  targetSpacingSeconds: true,
  medianTimeSpan: true,
  maxFutureSeconds: true,
  maxBlockBytes: true,
  fastBlocks: true,
  genesis: true,
});

/** GET /transactions/:id/proof */
export const jsonProofSchema = z
  .object({
    proof: z.literal('minichain'),
    version: z.literal(JSON_PROOF_VERSIONS).meta({ description: '2 with `headers=signed`, otherwise 1.' }),
    network: proofNetworkSchema,
    id: hashSchema,
    transaction: z.string().meta({ description: 'The bytes that `id` is the hash of, as hex digits.' }),
    block_height: z.int(),
    block_hash: hashSchema,
    merkle: z.array(hashSchema).meta({ description: 'Siblings from the leaf up.' }),
    pos: z.int().meta({ description: 'Place of the transaction in its block, from 0.' }),
    anchor: placeSchema.meta({ description: 'The block that the first header follows.' }),
    tip: placeSchema.meta({ description: 'The block of the last header.' }),
    witnesses: z.array(z.string()).optional().meta({
      description:
        'Of version 2: signed entries as hex digits, each the statement of a witness about the block or a later one.',
    }),
    headers: z
      .array(z.string())
      .meta({ description: 'From the one after `anchor` to that of `tip`, 80 bytes each as hex digits.' }),
  })
  .meta({ id: 'Proof' });

/** What a refusal says of where the entry is now. */
export interface EntryPlace {
  readonly status: 'confirmed' | 'pending' | 'undone';
  readonly block: z.infer<typeof blockReferenceSchema> | null;
}
