import type { FastifyInstance } from 'fastify';
import { PLAIN_READ, type Operation } from '../../base/common/http/operation.js';

/** Routes that libraries register without declaring an operation: CORS preflights and the files of Swagger UI. */
const LIBRARY_ROUTES = [/^OPTIONS /, /^(GET|HEAD) \/docs(\/|-|$)/];

interface Route {
  readonly method: string;
  readonly url: string;
  readonly path: RegExp;
  readonly operation: Operation | undefined;
}

export class RouteTable {
  readonly #routes: Route[] = [];

  /** The table must be created before the first route is registered. */
  constructor(instance: FastifyInstance) {
    instance.addHook('onRoute', (options) => {
      for (const method of [options.method].flat()) {
        if (LIBRARY_ROUTES.some((pattern) => pattern.test(`${method} ${options.url}`))) {
          options.config = { ...options.config, operation: PLAIN_READ };
        }
        const { url, config } = options;
        // Skip the catch-all preflight route, which would make every path look known.
        if (url !== '*') this.#routes.push({ method, url, path: patternOf(url), operation: config?.operation });
      }
    });
  }

  /** @param url the registered pattern, with `:name` for a parameter. */
  operation(method: string, url: string): Operation | undefined {
    return this.#routes.find((route) => route.method === method && route.url === url)?.operation;
  }

  /** Returns the sorted HTTP methods that a path supports, or none if the path is unknown. */
  methodsOf(path: string): string[] {
    const decoded = decode(path);
    const methods = this.#routes.filter((route) => route.path.test(decoded)).map(({ method }) => method);
    return [...new Set(methods)].sort();
  }
}

function patternOf(url: string): RegExp {
  const source = url
    .split(/(:\w+|\*)/)
    .map((part) => (part === '*' ? '.*' : part.startsWith(':') ? '[^/]+' : part.replace(/\W/g, '\\$&')))
    .join('');
  return new RegExp(`^${source}$`, 's');
}

function decode(path: string): string {
  try {
    return decodeURI(path);
  } catch {
    return path;
  }
}
