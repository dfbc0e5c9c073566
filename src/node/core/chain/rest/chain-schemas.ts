import { z } from 'zod';

export const hashSchema = z
  .string()
  .regex(/^[0-9a-f]{64}$/)
  .meta({ id: 'Hash', description: '32 bytes as hex digits, byte-reversed as Bitcoin shows them.' });

export const walletKeySchema = z
  .string()
  .regex(/^[0-9a-f]{64}$/)
  .meta({ id: 'WalletKey', description: "A wallet's Ed25519 public key, as hex digits." });

export const heightAndHashSchema = z.object({ height: z.int(), hash: hashSchema });

export const finalBlockSchema = heightAndHashSchema
  .nullable()
  .meta({ description: 'The highest block that the members made final; null in a network without members.' });

export const isFinalSchema = z
  .boolean()
  .nullable()
  .meta({ description: 'Whether the members have made the block final; null in a network without members.' });

const inputSchema = z.object({
  id: hashSchema.meta({ description: 'The payment or coinbase that created the output.' }),
  index: z.int().meta({ description: "Position among that transaction's outputs." }),
  amountCents: z.int().nullable().meta({ description: 'Null if this node does not know the output.' }),
});

export const transactionViewSchema = z
  .object({
    id: hashSchema,
    kind: z.enum(['coinbase', 'data', 'signed', 'payment']),
    data: z.string().nullable().meta({ description: 'The entry; null for a coinbase and a payment.' }),
    timestamp: z.iso.datetime().nullable().meta({
      description: "The time on the submitter's clock, in whole milliseconds; null unless the kind is `data`.",
    }),
    salt: z
      .string()
      .regex(/^([0-9a-f]{2}){0,32}$/)
      .nullable()
      .meta({
        description:
          'Up to 32 bytes as hex digits; null unless the kind is `data`. The id of a data entry is the hash of its kind, timestamp, salt and data, and nothing else.',
      }),
    author: z
      .string()
      .optional()
      .meta({ description: 'Signed entry only: the SHA256 fingerprint of the key, as `ssh-keygen -l` prints it.' }),
    publicKey: z
      .string()
      .optional()
      .meta({ description: 'Signed entry only: the public key in OpenSSH format, `ssh-ed25519 AAAA...`.' }),
    signatureHex: z
      .string()
      .regex(/^[0-9a-f]{128}$/)
      .optional()
      .meta({
        description:
          'Signed entry only: the 64-byte signature as hex digits. The id is the hash of the kind, key, signature and data, and nothing else. GET /transactions/:id?format=sig returns the SSH signature.',
      }),
    payer: walletKeySchema.optional().meta({ description: 'Payment only: the key that owns the inputs.' }),
    inputs: z.array(inputSchema).optional().meta({ description: 'Payment only: the outputs that it spends.' }),
    outputs: z
      .array(z.object({ owner: walletKeySchema, amountCents: z.int() }))
      .optional()
      .meta({ description: 'The outputs that a payment creates, or the one with which a coinbase pays its miner.' }),
    feeCents: z.int().nullable().optional().meta({
      description: 'Payment only: the inputs minus the outputs; null if this node does not know all inputs.',
    }),
    height: z.int().optional().meta({ description: 'Coinbase only: the block height that it states.' }),
    miner: z.string().optional().meta({ description: 'Coinbase only: node id of the miner.' }),
    extraNonce: z.string().optional().meta({ description: 'Coinbase only: a number up to 2^64 - 1, in decimal.' }),
  })
  .meta({ id: 'Transaction' });

export const blockViewSchema = z
  .object({
    index: z.int().meta({ description: 'Height; 0 for the genesis block.' }),
    hash: hashSchema,
    previousHash: hashSchema,
    merkleRoot: hashSchema,
    version: z.int(),
    time: z.int().meta({ description: 'Seconds since the epoch.' }),
    timestamp: z.iso.datetime().meta({ description: '`time` in ISO 8601 format.' }),
    bits: z
      .string()
      .regex(/^[0-9a-f]{8}$/)
      .meta({ description: 'The target in compact form, as eight hex digits.' }),
    difficulty: z.number().meta({ description: 'Leading zero hex digits that `bits` requires of the hash.' }),
    nonce: z.int(),
    miner: z.string().meta({ description: "Node id, from the block's coinbase." }),
    size: z.int().meta({ description: 'Size of the whole block in bytes.' }),
    transactions: z.array(transactionViewSchema).meta({ description: 'The transactions, with the coinbase first.' }),
  })
  .meta({ id: 'Block' });

export const storedBlockSchema = blockViewSchema
  .extend({
    confirmations: z.int().meta({
      description:
        'Number of blocks from this one to the tip, inclusive; 0 for a block that is not on the active chain.',
    }),
    final: isFinalSchema,
  })
  .meta({ id: 'StoredBlock' });

export const chainPageSchema = z
  .object({
    length: z.int().meta({ description: 'Number of blocks on the active chain, genesis included.' }),
    tip: hashSchema,
    final: finalBlockSchema,
    from: z.int().meta({ description: 'Height of the first block of the page.' }),
    blocks: z.array(blockViewSchema).meta({ description: 'The blocks in ascending order of height.' }),
  })
  .meta({ id: 'ChainPage' });

const headerHexSchema = z
  .string()
  .regex(/^[0-9a-f]{160}$/)
  .meta({ description: 'The 80 bytes of a header as hex digits, in the order in which they are hashed.' });

export const headerPageSchema = z
  .object({
    length: z.int().meta({ description: 'Number of blocks on the active chain, genesis included.' }),
    tip: hashSchema,
    from: z.int().meta({ description: 'Height of the first header of the page.' }),
    headers: z.array(headerHexSchema).meta({ description: 'The headers in ascending order of height.' }),
  })
  .meta({ id: 'HeaderPage' });

export const paceSchema = z
  .object({
    averageSeconds: z
      .number()
      .nullable()
      .meta({ description: 'Average interval between these blocks, in seconds; null if no interval is known yet.' }),
    targetSpacingSeconds: z
      .int()
      .nullable()
      .meta({ description: 'The interval that the difficulty adjustment aims for; null if the difficulty is fixed.' }),
    nextRetarget: z
      .int()
      .nullable()
      .meta({ description: 'Height of the next block whose difficulty is adjusted; null if the difficulty is fixed.' }),
    retargetInterval: z.int().meta({
      description: 'Blocks between adjustments; 0 if the difficulty is fixed.',
    }),
    staleShare: z.number().meta({
      description: "Share of this node's blocks at these heights that are not on the active chain, from 0 to 1.",
    }),
    blocks: z
      .array(
        z.object({
          index: z.int().meta({ description: 'Height.' }),
          time: z.int().meta({ description: "Seconds since the epoch, by the miner's clock." }),
          seconds: z.int().nullable().meta({
            description:
              "Seconds since the previous block, according to the headers. Can be negative if the miners' clocks differ. Null for block 1, because the genesis block was not mined.",
          }),
          difficulty: z.number().meta({ description: 'Leading zero hex digits that the hash needs.' }),
          hashes: z.number().meta({ description: 'Expected number of hashes needed to mine the block.' }),
        }),
      )
      .meta({ description: 'The newest blocks of the active chain, by ascending height, without the genesis.' }),
  })
  .meta({ id: 'Pace' });

export const networkSchema = z
  .object({
    network: z.string().meta({ description: 'Name of the network. The genesis block has it in place of a miner.' }),
    ruleSet: z.int().meta({ description: 'Version of the rule set in src/consensus/README.md.' }),
    genesis: hashSchema.meta({ description: 'Hash of block 0, which is determined by the fields of this response.' }),
    genesisTime: z.int().meta({ description: 'Time of the genesis, in seconds since the epoch.' }),
    blockVersion: z.int().meta({ description: 'Version of the genesis, and of the blocks that this node mines.' }),
    limitBits: z
      .string()
      .regex(/^[0-9a-f]{8}$/)
      .meta({ description: 'The easiest allowed target in compact form, as eight hex digits.' }),
    difficulty: z.number().meta({ description: 'Leading zero hex digits that `limitBits` requires of a hash.' }),
    retargetInterval: z.int().meta({ description: 'Blocks between retargets; 0 = the difficulty is fixed.' }),
    targetSpacingSeconds: z.int(),
    medianTimeSpan: z.int().meta({ description: 'Number of headers in the median time past.' }),
    maxFutureSeconds: z.int().meta({ description: "How far a header's time may be ahead of a node's clock." }),
    maxBlockBytes: z.int(),
    fastBlocks: z
      .literal(true)
      .optional()
      .meta({ description: "Present only in a network where a header's time may equal the median time past." }),
    coins: z
      .object({
        rewardCents: z.int().meta({ description: 'The reward of the first blocks.' }),
        halvingInterval: z.int().meta({ description: 'The reward halves after this many blocks.' }),
        maturity: z.int().meta({ description: 'Confirmations that a reward needs before it can be spent.' }),
      })
      .optional()
      .meta({ description: 'Present only in a network with coins.' }),
    maxBlockTransactions: z.int(),
    maxDataBytes: z.int().meta({ description: "Maximum size of an entry's data, in UTF-8 bytes." }),
    maxSaltBytes: z.int(),
    maxTimestamp: z.iso.datetime().meta({ description: 'The latest timestamp that an entry may have.' }),
    checkpoints: z
      .array(z.object({ index: z.int().meta({ description: 'Height.' }), hash: hashSchema }))
      .meta({ description: 'Local policy of this node: the pinned blocks that its active chain must contain.' }),
    maxReorgDepth: z.int().nullable().meta({
      description: 'Local policy of this node: the maximum depth of a reorganisation, in blocks; null = no limit.',
    }),
  })
  .meta({ id: 'Network' });

/** A block identified by its height (`index`) and hash. */
export const blockReferenceSchema = z.object({ index: z.int().meta({ description: 'Height.' }), hash: hashSchema });

export type TransactionView = z.infer<typeof transactionViewSchema>;
/** A block as the REST API returns it in a list. */
export type BlockView = z.infer<typeof blockViewSchema>;
export type StoredBlock = z.infer<typeof storedBlockSchema>;
export type ChainPage = z.infer<typeof chainPageSchema>;
export type HeaderPage = z.infer<typeof headerPageSchema>;
export type Pace = z.infer<typeof paceSchema>;
export type NetworkView = z.infer<typeof networkSchema>;
