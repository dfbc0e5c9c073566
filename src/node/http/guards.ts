import { isIP } from 'node:net';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Clock } from '../common/clock.js';
import { HttpProblem, tryAgainLater } from '../common/http-problem.js';
import { operationOf } from '../common/operation.js';
import { RateLimiter } from '../common/token-bucket.js';
import { parseAddress, withoutBrackets } from '../config/address.js';
import { clientOf } from '../config/client-address.js';
import type { NodeConfig } from '../config/node-config.js';

/**
 * Refuses (429) the requests of one client address above `perSecond`, so that a flood from it leaves room for others.
 * Exempt are /health, /metrics and this machine itself: its processes have other ways to starve a node, and benchmarks
 * run here. The limit comes before the check of the write token, so that guessing it is slow too.
 */
export function limitRate(instance: FastifyInstance, perSecond: number, clock: Clock): void {
  const limiter = new RateLimiter(perSecond);
  instance.addHook('onRequest', (request, _reply, done) => {
    const client = clientOf(request.ip);
    if (client === undefined || operationOf(request)?.isRateLimited === false) return done();
    const waitMs = limiter.take(client, clock.monotonicMs());
    if (waitMs === 0) return done();
    const reason = `this node serves ${perSecond} requests a second to one address`;
    done(tryAgainLater(429, 'too-many-requests', reason, Math.ceil(waitMs / 1000)));
  });
}

/**
 * Refuses (403) writes that a browser sends for a page of another origin than the node's own and these: because any
 * Content-Type is taken for JSON, a form on any page on the internet could otherwise post to a node on the reader's own
 * machine. Browsers say where a request comes from in Sec-Fetch-Site or Origin; what sends neither is no browser.
 */
export function refuseOtherOrigins(instance: FastifyInstance, trustedOrigins: readonly string[]): void {
  instance.addHook('onRequest', (request, _reply, done) => {
    if (operationOf(request)?.effect !== 'write' || isTrusted(request.headers, trustedOrigins)) return done();
    const detail =
      'a page of another origin must not write to this node; to allow it, add its origin to http.cors_origins in the configuration';
    done(new HttpProblem(403, 'cross-origin', detail));
  });
}

/**
 * Refuses guarded writes of a page whose origin is neither the node's own nor in this list (403), or that are not JSON (415):
 * a form or a beacon cannot send JSON without asking first. `http.cors_origins` does not open them.
 */
export function guardAgainstPages(instance: FastifyInstance, trustedOrigins: readonly string[]): void {
  instance.addHook('onRequest', (request, _reply, done) => {
    if (operationOf(request)?.isGuarded !== true || request.headers.origin === undefined) return done();
    if (!isTrusted(request.headers, trustedOrigins)) {
      const detail = `a page of ${JSON.stringify(request.headers.origin)} must not do this; lab.nodes in the configuration lists the nodes whose pages may`;
      return done(new HttpProblem(403, 'cross-origin', detail));
    }
    const type = request.headers['content-type'];
    if (type === undefined || /^application\/json *(;|$)/i.test(type)) return done();
    const detail = `a page has to send this as application/json, not as ${JSON.stringify(type)}`;
    done(new HttpProblem(415, 'not-json', detail));
  });
}

/** Is the request one of the server's own pages, of these origins, or of no browser? */
export function isTrusted(headers: FastifyRequest['headers'], trustedOrigins: readonly string[]): boolean {
  const { origin, host } = headers;
  if (origin !== undefined && trustedOrigins.includes(origin)) return true;
  const site = headers['sec-fetch-site'];
  if (site !== undefined) return site === 'same-origin' || site === 'none';
  return origin === undefined || (URL.parse(origin)?.host ?? '') === host?.toLowerCase();
}

/** Below these nobody can register a name: RFC 6761, RFC 6762, ICANN's private-use name, and that of Kubernetes services. */
const PRIVATE_ENDS = ['.localhost', '.local', '.internal', '.svc'];

/** Matches `pod.some-service`. Top-level domains have no hyphen, except for the internationalised ones (`xn--`). */
const HYPHEN_IN_LAST_LABEL = /\.(?!xn--)[a-z0-9]+-[a-z0-9-]+$/;

/**
 * Refuses (421) writes that call the node by a name that may be somebody else's. Anyone can let a name of his own point to
 * this machine (DNS rebinding); to a browser here, his page and this node then have one origin. Not foreign are IP addresses,
 * names that nobody on the internet owns (without a dot, as Compose and Kubernetes use them, or private), the names in this
 * node's own addresses, and those of `http.allowed_hosts`.
 */
export function refuseForeignHosts(instance: FastifyInstance, config: NodeConfig): void {
  const { allowedHosts } = config.http;
  if (allowedHosts.includes('*')) return;
  const known = new Set([...ownNames(config), ...allowedHosts].map(normalise));
  instance.addHook('onRequest', (request, _reply, done) => {
    if (operationOf(request)?.effect !== 'write') return done();
    const { host } = request.headers;
    if (!isForeignHost(host, known)) return done();
    const detail =
      `a write must call this node by an IP address, localhost, or one of its names, not by ${JSON.stringify(nameOf(host))}; ` +
      'if that is a name of this node, add it to http.allowed_hosts in the configuration';
    done(new HttpProblem(421, 'foreign-host', detail));
  });
}

/** @param known names of this machine, in lower case. */
export function isForeignHost(header: string | undefined, known: ReadonlySet<string>): boolean {
  const host = nameOf(header);
  return !isHarmless(host) && !known.has(host);
}

function ownNames({ node }: NodeConfig): string[] {
  const advertised = node.advertisedAddress === undefined ? undefined : parseAddress(node.advertisedAddress);
  return [node.nodeId, node.httpHost, node.p2pHost, ...(advertised === undefined ? [] : [advertised.host])];
}

/** The host of a Host header, without its port. */
function nameOf(header = ''): string {
  return normalise(/^(\[[^\]]*\]|[^:]*)(:\d*)?$/.exec(header)?.[1] ?? header);
}

/** The dot at the end of an absolute name does not make it another one. */
function normalise(name: string): string {
  return name.toLowerCase().replace(/\.$/, '');
}

/** Empty: a client of HTTP/1.0, which is no browser. */
function isHarmless(host: string): boolean {
  if (!host.includes('.') || isIP(withoutBrackets(host)) !== 0) return true;
  return PRIVATE_ENDS.some((end) => host.endsWith(end)) || HYPHEN_IN_LAST_LABEL.test(host);
}
