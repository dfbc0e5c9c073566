import { fileURLToPath } from 'node:url';
import fastifyStatic from '@fastify/static';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { PLAIN_READ } from '../../base/common/http/operation.js';

/** The build's output directory for the page. The path resolves the same way from src/ and from dist/. */
export const PAGE_DIRECTORY = fileURLToPath(new URL('../../../../dist/page/', import.meta.url));
const TAB_DIRECTORY = fileURLToPath(new URL('../../../../dist/tab/', import.meta.url));
/** Assets can be cached permanently because their names change with their content. */
const CACHE_FOREVER = { maxAge: '1y', immutable: true } as const;

/**
 * minichain.html needs inline scripts and `eval`, which must not run in the node's origin. Without
 * `allow-same-origin`, the sandbox gives it an origin that equals no other, so it cannot reach the page's windows or
 * storage. Its nodes run inside the tab, so it needs no connection either. The file's own policy applies as well.
 */
const TAB_POLICY = [
  // Downloads save proofs, and printing the lesson sheet is a modal. Links to sources open as ordinary pages.
  'sandbox allow-scripts allow-forms allow-downloads allow-modals allow-popups allow-popups-to-escape-sandbox',
  "connect-src 'none'",
  "frame-ancestors 'none'",
].join('; ');

/**
 * Serves the node's page at `/`, its scripts and styles under `/assets/`, and `/minichain.html` if that is built.
 * @param connectTo origins of other nodes to which the page may send requests.
 */
export function servePage(instance: FastifyInstance, connectTo: readonly string[]): void {
  const policy = contentSecurityPolicy(connectTo);
  instance.register(fastifyStatic, { root: PAGE_DIRECTORY, serve: false, preCompressed: true });
  instance.get('/', { config: { operation: PLAIN_READ } }, (_request, reply) =>
    withSafety(reply).header('Content-Security-Policy', policy).sendFile('index.html', { maxAge: 0 }),
  );
  // CORS would add `Vary: Origin`. A browser sends that header when it imports a script, but not when the page fetches
  // the script in advance, so it would not use the cached copy.
  const config = { operation: PLAIN_READ, cors: false };
  instance.get<{ Params: { file: string } }>('/assets/:file', { config }, (request, reply) =>
    withSafety(reply).sendFile(`assets/${request.params.file}`, CACHE_FOREVER),
  );
  instance.get('/minichain.html', { config: { operation: PLAIN_READ } }, (_request, reply) =>
    withSafety(reply).header('Content-Security-Policy', TAB_POLICY).sendFile('minichain.html', TAB_DIRECTORY),
  );
}

/**
 * Builds the page's Content-Security-Policy. The page shows entries, which are untrusted. If an entry is ever
 * interpreted as markup, the policy stops it from running code or sending data.
 */
function contentSecurityPolicy(connectTo: readonly string[]): string {
  // Leave out IPv6 addresses. A policy cannot name them, and browsers complain in the console if it tries to.
  const others = connectTo.filter((origin) => !origin.includes('['));
  return [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self'",
    "worker-src 'self'",
    `connect-src ${["'self'", ...others].join(' ')}`,
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ');
}

function withSafety(reply: FastifyReply): FastifyReply {
  return reply.header('X-Content-Type-Options', 'nosniff').header('Referrer-Policy', 'no-referrer');
}
