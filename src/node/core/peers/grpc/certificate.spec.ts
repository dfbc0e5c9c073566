import type { PeerCertificate } from 'node:tls';
import { describe, expect, it } from 'vitest';
import { certifiedNodeId } from './certificate.js';

describe('certifiedNodeId', () => {
  const of = (subject: unknown): string | undefined => certifiedNodeId({ subject } as PeerCertificate);

  it('returns the common name', () => {
    expect(of({ CN: 'node_1.example-2' })).toBe('node_1.example-2');
  });

  it('returns undefined if the common name is missing, repeated or not a node id', () => {
    for (const subject of [{}, undefined, { CN: ['node-1', 'node-2'] }, { CN: '' }, { CN: 'a b' }, { CN: 'a\0b' }]) {
      expect(of(subject)).toBeUndefined();
    }
    expect(of({ CN: 'x'.repeat(65) })).toBeUndefined();
    expect(certifiedNodeId(undefined)).toBeUndefined();
  });
});
