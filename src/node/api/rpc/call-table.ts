import { RPC_CODES, RpcError } from './rpc-error.js';

/** One parameter of a call. `read` converts the value, and throws RpcError -3 if it has the wrong type. */
export interface RpcParameter<T> {
  readonly name: string;
  readonly read: (value: unknown) => T;
  /** The default for a missing or null value. A parameter without a default is required. */
  readonly fallback?: T;
}

export interface RpcCall {
  readonly method: string;
  readonly parameters: readonly RpcParameter<unknown>[];
  /** A one-sentence description for the usage text. */
  readonly summary: string;
  /** @throws RpcError */
  run(...values: never[]): unknown;
}

/** Defines an RPC call. The helper lets the compiler check that the argument types of `run` match `parameters`. */
export function rpcCall<const P extends readonly RpcParameter<unknown>[]>(call: {
  readonly method: string;
  readonly parameters: P;
  readonly summary: string;
  run(...values: { -readonly [K in keyof P]: P[K] extends RpcParameter<infer T> ? T : never }): unknown;
}): RpcCall {
  return call;
}

export function parameter<T>(name: string, read: RpcParameter<T>['read'], fallback?: T): RpcParameter<T> {
  return fallback === undefined ? { name, read } : { name, read, fallback };
}

/**
 * Returns the values of a call's parameters, which may be given by position or by name.
 * @throws RpcError -1 for too few or too many, -3 for a wrong type, -8 for an unknown name.
 */
export function valuesOf(call: RpcCall, params: readonly unknown[] | Readonly<Record<string, unknown>>): unknown[] {
  const { parameters } = call;
  const given = Array.isArray(params) ? (params as unknown[]) : byName(call, params as Record<string, unknown>);
  if (given.length > parameters.length) throw new RpcError(RPC_CODES.misc, usageOf(call));
  return parameters.map((wanted, at) => {
    const { fallback } = wanted;
    const value = given[at] ?? undefined;
    if (value !== undefined) return wanted.read(value);
    if (fallback === undefined) throw new RpcError(RPC_CODES.misc, usageOf(call));
    return fallback;
  });
}

/** Formats the usage text as Bitcoin Core does: `getblockheader "blockhash" ( verbose )`. */
function usageOf({ method, parameters, summary }: RpcCall): string {
  const shown = parameters.map(({ name, fallback }) => (fallback === undefined ? `"${name}"` : `( ${name} )`));
  return `${[method, ...shown].join(' ')}\n\n${summary}`;
}

function byName({ parameters }: RpcCall, params: Record<string, unknown>): unknown[] {
  const unknown = Object.keys(params).find((key) => parameters.every(({ name }) => name !== key));
  if (unknown !== undefined) throw new RpcError(RPC_CODES.invalidParameter, `Unknown named parameter ${unknown}`);
  return parameters.map(({ name }) => params[name]);
}
