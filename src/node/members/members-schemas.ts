import { z } from 'zod';
import { finalBlockSchema, hashSchema } from '../chain/views/chain-schemas.js';

const voteSchema = z.object({
  member: z.string(),
  kind: z.enum(['prepare', 'commit']),
  round: z.int(),
  source: z.int().meta({ description: 'The highest round of which the member knew that others agreed.' }),
  hash: hashSchema,
  key: z.string(),
  signature: z.string().meta({ description: 'Of the bytes that peer.proto describes.' }),
});

const memberSchema = z.object({
  name: z.string(),
  verifierKey: z.string().optional().meta({ description: 'Its key as monitors of transparency logs take it.' }),
  isOwn: z.boolean().meta({ description: 'Is it the member of this node?' }),
  lastSeen: z.iso.datetime().nullable().meta({ description: 'null: not since the start of this node.' }),
  missingSince: z.iso.datetime().nullable().meta({ description: 'null: its node can be reached.' }),
  hasSameList: z.boolean().nullable().meta({ description: 'Has its node the same list as this one? null: unknown.' }),
  hasFinalBlock: z.boolean().nullable().meta({
    description: 'Has it the same list, and a block that is final by it? Only then may the list change again.',
  }),
  evidence: z
    .array(voteSchema)
    .nullable()
    .meta({ description: 'Two votes that no honest member signs both, with their signatures.' }),
});

export const OBSTACLE_REASONS = [
  'contradiction',
  'disk',
  'record',
  'future-block',
  'missing-block',
  'unreachable',
  'other-list',
  'votes',
] as const;

const obstacleSchema = z.object({ reason: z.enum(OBSTACLE_REASONS), text: z.string() });

/** GET /members */
export const membersSchema = z
  .object({
    summary: z
      .string()
      .nullable()
      .meta({ description: 'What is final, and who is missing, in words; null in a network without members.' }),
    final: finalBlockSchema,
    list: z.string().nullable().meta({ description: 'SHA-256 over the names and keys that vote.' }),
    members: z.array(memberSchema),
    problem: z
      .string()
      .nullable()
      .meta({ description: 'Why the member of this node does not vote, and what it waits for.' }),
    obstacles: z.array(obstacleSchema).optional().meta({
      description:
        'What keeps blocks from becoming final on this node, or its member from voting; the most serious first.',
    }),
    alarms: z
      .array(z.string())
      .meta({ description: 'Final blocks that contradict each other, first; then members that cannot be trusted.' }),
  })
  .meta({ id: 'Members' });

export type Members = z.infer<typeof membersSchema>;
export type Obstacle = z.infer<typeof obstacleSchema>;
export type MemberView = Members['members'][number];
