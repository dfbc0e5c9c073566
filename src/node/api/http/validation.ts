import { StandardSchemaValidationPipe } from '@nestjs/common';
import type { FastifyInstance } from 'fastify';
import { listNames } from '../../base/common/http/http-input.js';
import { HttpProblem } from '../../base/common/http/http-problem.js';
import { operationOf } from '../../base/common/http/operation.js';

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** Checks `@Body({schema})`, `@Query({schema})`, `@Param(name, {schema})` with their zod schemas. */
export class ValidationPipe extends StandardSchemaValidationPipe {
  constructor() {
    super({ exceptionFactory: (issues) => createInvalidRequest(issues) });
  }

  /**
   * Nest would silently remove the keys `__proto__` and `constructor` here. We keep them so that the schemas reject
   * them like any other unknown key. This is safe because a schema's output contains only known keys.
   */
  protected override stripProtoKeys(): void {}
}

/** Creates a 400 that lists all issues, as text in `detail` and as `errors: [{path, message}]` for programs. */
function createInvalidRequest(issues: readonly Issue[]): HttpProblem {
  const errors = issues.map((issue) => ({ path: pathOf(issue), message: issue.message }));
  const detail = errors.map(({ path, message }) => (path === '' ? message : `${path}: ${message}`)).join('; ');
  return new HttpProblem(400, 'invalid-request', detail, {}, { errors });
}

function pathOf(issue: Issue): string {
  return (issue.path ?? []).map((segment) => String(typeof segment === 'object' ? segment.key : segment)).join('.');
}

const TWICE = 'appears more than once: give one value';

/**
 * Rejects (400) repeated and unknown query parameters. A misspelt parameter would otherwise silently get its default
 * value.
 */
export function refuseUnknownParameters(instance: FastifyInstance): void {
  instance.addHook('onRequest', (request, _reply, done) => {
    const known = operationOf(request)?.queryParameters ?? 'any';
    if (known === 'any') return done();
    const given = Object.entries(request.query as object);
    const unknown = given.map(([name]) => name).filter((name) => !known.includes(name));
    if (unknown.length === 0) {
      const repeatable = operationOf(request)?.repeatableParameters ?? [];
      const repeated = given.filter(([name, value]) => Array.isArray(value) && !repeatable.includes(name));
      if (repeated.length === 0) return done();
      return done(createInvalidRequest(repeated.map(([name]) => ({ path: [name], message: TWICE }))));
    }
    const choice = known.length === 0 ? 'this route takes no query parameters' : `known here: ${listNames(known)}`;
    done(createInvalidRequest([{ message: `unknown query parameter ${listNames(unknown)}; ${choice}` }]));
  });
}
