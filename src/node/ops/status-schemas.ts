import { z } from 'zod';
import { finalBlockSchema, hashSchema } from '../chain/views/chain-schemas.js';
import { listSummarySchema } from '../members/members-schemas.js';
import { syncSchema } from '../peers/peers-schemas.js';

/** GET /status */
export const statusSchema = z
  .object({
    nodeId: z.string(),
    key: z
      .string()
      .meta({ description: "The node's Ed25519 public key, 64 hex digits: its identity for other nodes." }),
    network: z.string(),
    genesis: hashSchema.meta({ description: 'Names the network: nodes with another genesis are refused.' }),
    height: z.int().meta({ description: 'Height of the tip.' }),
    length: z.int().meta({ description: 'Number of blocks on the active chain, genesis included.' }),
    tip: hashSchema,
    final: finalBlockSchema,
    chainWork: z.string().meta({ description: 'Expected number of hashes behind the chain, as 64 hex digits.' }),
    difficulty: z.number().meta({ description: 'Leading zero hex digits that the tip had to have.' }),
    peers: z.object({
      connected: z.int(),
      known: z.int(),
      problem: z
        .string()
        .nullable()
        .meta({ description: 'While the node has no peer: an address that it dialled, and why there is no session.' }),
    }),
    mempool: z.object({ transactions: z.int(), bytes: z.int() }),
    mining: z.object({
      auto: z.boolean().meta({ description: 'Does the node mine entries without being asked?' }),
      active: z.boolean().meta({ description: 'Is it hashing now?' }),
      hashRate: z.number().meta({ description: 'Hashes per second over the last seconds of mining.' }),
      maxHashRate: z.number().meta({ description: 'Most hashes per second that it may try; 0 = no limit.' }),
      emptyBlocks: z
        .enum(['on_tie', 'until_settled', 'never', 'always'])
        .meta({ description: 'When it mines blocks without entries: `blockchain.mine_empty_blocks`.' }),
      settles: z.boolean().meta({
        description:
          'Does it mine empty blocks until the newest entry has 6 confirmations? With `until_settled` only while it is connected to most of its bootstrap nodes.',
      }),
    }),
    sync: syncSchema,
    problems: z.array(z.string()).optional().meta({
      description: 'What is wrong with the node, as "reason: detail": a full disk, its clock, a refused branch.',
    }),
    members: z.string().optional().meta({
      description: 'In a network with members: what is final, and who is missing. GET /members has the details.',
    }),
    voters: z.array(z.string()).optional().meta({ description: 'In a network with members: their names.' }),
    memberList: listSummarySchema.optional().meta({ description: 'Absent in a network without members.' }),
    class: z.boolean().optional().meta({ description: 'Is there a class, so that GET /class answers?' }),
    version: z.string(),
    uptimeSeconds: z.int(),
  })
  .meta({ id: 'Status' });

/** GET /health/live, GET /health/ready */
export const healthSchema = z
  .object({
    status: z.enum(['live', 'ready']),
    warnings: z
      .array(z.string())
      .optional()
      .meta({ description: 'What is wrong although the node can serve requests, as "reason: detail".' }),
  })
  .meta({ id: 'Health' });

export type Status = z.infer<typeof statusSchema>;
export type Health = z.infer<typeof healthSchema>;
