import { StandardSchemaValidationPipe } from '@nestjs/common';
import type { FastifyInstance } from 'fastify';
import { listNames } from '../common/http-input.js';
import { HttpProblem } from '../common/http-problem.js';
import { operationOf } from '../common/operation.js';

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
   * Nest removes the keys `__proto__` and `constructor` here, silently. The schemas see them instead, and refuse them as
   * they refuse every key that they do not know; a schema's output holds known keys only.
   */
  protected override stripProtoKeys(): void {}
}

/** A 400 with all issues: in `detail` for people, as `errors: [{path, message}]` for programs. */
function createInvalidRequest(issues: readonly Issue[]): HttpProblem {
  const errors = issues.map((issue) => ({ path: pathOf(issue), message: issue.message }));
  const detail = errors.map(({ path, message }) => (path === '' ? message : `${path}: ${message}`)).join('; ');
  return new HttpProblem(400, 'invalid-request', detail, {}, { errors });
}

function pathOf(issue: Issue): string {
  return (issue.path ?? []).map((segment) => String(typeof segment === 'object' ? segment.key : segment)).join('.');
}

const TWICE = 'is there more than once: give one value';

/** Refuses (400) query parameters that the route does not know, so that a misspelt one is not taken for its default, and repeated ones. */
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
