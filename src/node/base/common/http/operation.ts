import { RouteConfig } from '@nestjs/platform-fastify';
import type { FastifyRequest } from 'fastify';
import type { Scope } from '../../../../common/scope.js';

/**
 * Describes what a route does. The token check, the origin check, the rate limit, the query parameter check and
 * the OpenAPI document all use this description instead of the HTTP method.
 */
export interface Operation {
  /** The scope that the caller's token needs. A public route reveals nothing about the log, and never needs a token. */
  readonly access: 'public' | Scope;
  /** The query parameters that the route accepts. Others are rejected. With `any`, the route does its own checking. */
  readonly queryParameters: readonly string[] | 'any';
  readonly repeatableParameters: readonly string[];
  readonly isRateLimited: boolean;
  /** Whether the request bypasses the request queue. Only for routes that are cheap however much data the node has. */
  readonly isUrgent: boolean;
  /**
   * Whether the response stays open until the caller disconnects. The duration of such a response is left out of the
   * request metrics.
   */
  readonly isStream: boolean;
  /**
   * Whether the route can cause harm. If so, a web page may call it only from an explicitly trusted origin and must
   * send JSON.
   */
  readonly isGuarded: boolean;
  /** Set for the routes that store their body in the log. They charge its size to the token's quota themselves. */
  readonly body?: LogBody;
}

/** `entries` is JSON or NDJSON, and `payment` is JSON. `records` and `otlp` come from log shippers. */
type LogBody = 'entries' | 'payment' | 'records' | 'otlp';

declare module 'fastify' {
  interface FastifyContextConfig {
    operation?: Operation;
  }
  interface FastifyRequest {
    /** Cache for operationOf(). Do not read it directly. */
    operation?: Operation;
  }
}

interface Declared {
  /** The schema of the route's `@Query`. A route without one accepts no query parameters. */
  readonly query?: { readonly shape: object };
  readonly repeatableParameters?: readonly string[];
  /**
   * Set to false for routes that orchestrators and Prometheus poll. Otherwise a flood of requests from the poller's
   * address would use up its rate limit. The polls would then be refused, and the node would look dead.
   */
  readonly isRateLimited?: boolean;
  /** Set to true for routes that must report the node's health even during a flood. */
  readonly isUrgent?: boolean;
  readonly isStream?: boolean;
  readonly isGuarded?: boolean;
  readonly body?: LogBody;
}

export function Public(declared: Declared = {}): MethodDecorator {
  return declare('public', declared);
}

/** Declares a route that gives the caller no way to change the node's state. */
export function Reads(declared: Declared = {}): MethodDecorator {
  return declare('read', declared);
}

/** Declares a route that adds entries or payments to the log. */
export function Writes(declared: Declared = {}): MethodDecorator {
  return declare('write', declared);
}

export function WritesPrivately(declared: Declared): MethodDecorator {
  return declare('private', declared);
}

/** Declares a route that controls the node. */
export function Administers(declared: Declared = {}): MethodDecorator {
  return declare('admin', declared);
}

/** Reports whether the route changes anything, and therefore needs a trusted origin. */
export function isWrite(operation: Operation | undefined): boolean {
  return operation !== undefined && operation.access !== 'public' && operation.access !== 'read';
}

/** Reports whether the route serves log shippers. Such a route reads its own body, and ignores unknown parameters. */
export function isForShippers(operation: Pick<Operation, 'body'> | undefined): boolean {
  return operation?.body === 'records' || operation?.body === 'otlp';
}

/** The operation of routes without a controller, such as static files. */
export const PLAIN_READ: Operation = {
  access: 'public',
  queryParameters: 'any',
  repeatableParameters: [],
  isRateLimited: true,
  isUrgent: false,
  isStream: false,
  isGuarded: false,
};

/**
 * The default for a route without a declaration. It needs `admin`, so that a forgotten declaration cannot bypass
 * the guards.
 */
const UNDECLARED: Operation = { ...PLAIN_READ, access: 'admin', queryParameters: [] };

/** Returns the operation of the request's route, or undefined if no route matches. */
export function operationOf(request: FastifyRequest): Operation | undefined {
  if (request.is404) return undefined;
  // Cache the result: eight hooks call this per request, and Fastify rebuilds `routeOptions` on every access.
  return (request.operation ??= request.routeOptions.config.operation ?? UNDECLARED);
}

function declare(access: Operation['access'], declared: Declared): MethodDecorator {
  const {
    query,
    repeatableParameters = [],
    isRateLimited = true,
    isUrgent = false,
    isStream = false,
    isGuarded = false,
    body,
  } = declared;
  const queryParameters = isForShippers(declared) ? 'any' : Object.keys(query?.shape ?? {});
  const operation: Operation = {
    access,
    queryParameters,
    repeatableParameters,
    isRateLimited,
    isUrgent,
    isStream,
    isGuarded,
    ...(body && { body }),
  };
  return RouteConfig({ operation });
}
