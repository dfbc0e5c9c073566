// Vitest's setup file for the tests that run with with-replacements.ts. They would also pass if it had no effect.
import assert from 'node:assert/strict';
import { Hash } from 'node:crypto';
import { sha256, startSha256 } from '../../src/consensus/hash.js';
import { Buffer as Replacement } from '../../src/playground/tab/replacements/buffer.js';

assert(sha256(new Uint8Array()) instanceof Replacement, 'src/consensus must use the replacement of Buffer');
assert(!(startSha256() instanceof Hash), 'src/consensus must use the replacement of node:crypto');
