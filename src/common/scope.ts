/** Each of these includes those before it. */
const LEVELS = ['read', 'write', 'admin'] as const;

/** What a token permits. `private` is separate, so that a wrong URL or token cannot publish a private record. */
export const SCOPES = [...LEVELS, 'private'] as const;

export type Scope = (typeof SCOPES)[number];

export function includesScope(granted: Scope, needed: Scope): boolean {
  if (granted === 'private' || needed === 'private') return granted === needed;
  return LEVELS.indexOf(granted) >= LEVELS.indexOf(needed);
}
