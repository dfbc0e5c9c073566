import { Slice, type Turns } from '../../base/common/time/turns.js';
import { valuesOf, type RpcCall } from './call-table.js';
import { RPC_CODES, RpcError } from './rpc-error.js';

export const FAULT_MESSAGE = 'The node could not process the call; see its log for the cause';

/** The response to one HTTP request. `body` is undefined if the request contained only notifications. */
export interface RpcAnswer {
  readonly status: number;
  readonly body: string | undefined;
}

/** Records the outcome of a call for the metrics. A method that is not in the table is reported as `unknown`. */
export type RpcMeter = (method: string, outcome: 'answered' | 'refused' | 'failed') => void;

export interface RpcDispatcherDeps {
  readonly calls: readonly RpcCall[];
  /** Lets a long batch yield to the event loop. */
  readonly turns: Turns;
  readonly meter: RpcMeter;
  /** Receives the error of a call that failed through a fault of this node. */
  readonly onFault: (error: Error, method: string) => void;
}

type Outcome = { readonly result: unknown } | { readonly error: RpcError };

/** One request, as far as it could be parsed, and its outcome. */
interface RpcRequest {
  /** Whether the client requested JSON-RPC 2.0. */
  readonly isVersion2: boolean;
  /** Undefined if the request had no id. */
  readonly id: unknown;
  readonly outcome: Outcome;
}

/**
 * Implements JSON-RPC as Bitcoin Core does. Version 1.0 responses include `error: null` and use an HTTP status that
 * matches the error. Version 2.0, used on request, always responds with 200. Batches may mix both versions, and
 * parameters may be positional or named.
 */
export class RpcDispatcher {
  readonly #calls: ReadonlyMap<string, RpcCall>;
  #isStopping = false;

  constructor(private readonly deps: RpcDispatcherDeps) {
    this.#calls = new Map(deps.calls.map((call) => [call.method, call]));
  }

  /** Rejects all further calls, because the database is about to close. */
  stop(): void {
    this.#isStopping = true;
  }

  /**
   * @param request the parsed body.
   * @param caller a signal that is aborted when the caller disconnects. The rest of a batch is then skipped.
   * @throws the signal's abort reason in that case.
   */
  async answer(request: unknown, caller: AbortSignal): Promise<RpcAnswer> {
    if (!Array.isArray(request)) return answerOne(await this.#run(request));
    const slice = new Slice();
    const answers: string[] = [];
    for (const each of request as unknown[]) {
      const done = await this.#run(each);
      if (!isNotification(done)) answers.push(textOf(done));
      if (!slice.isOver) continue;
      await this.deps.turns.next(caller);
      slice.restart();
    }
    const isSilent = answers.length === 0 && request.length > 0;
    return isSilent ? { status: 204, body: undefined } : { status: 200, body: `[${answers.join(',')}]` };
  }

  async #run(request: unknown): Promise<RpcRequest> {
    if (typeof request !== 'object' || request === null || Array.isArray(request)) {
      return { isVersion2: false, id: null, outcome: refused(RPC_CODES.invalidRequest, 'Invalid Request object') };
    }
    const { jsonrpc, id, method, params } = request as Record<string, unknown>;
    const isVersion2 = jsonrpc === '2.0';
    const outcome = await this.#call(method, params ?? []);
    return { isVersion2, id, outcome };
  }

  async #call(method: unknown, params: unknown): Promise<Outcome> {
    if (method === undefined) return refused(RPC_CODES.invalidRequest, 'Missing method');
    if (typeof method !== 'string') return refused(RPC_CODES.invalidRequest, 'Method must be a string');
    if (typeof params !== 'object') return refused(RPC_CODES.invalidRequest, 'Params must be an array or object');
    const call = this.#calls.get(method);
    const { meter, onFault } = this.deps;
    const name = call === undefined ? 'unknown' : method;
    try {
      if (this.#isStopping) throw new RpcError(RPC_CODES.shuttingDown, 'The node is shutting down');
      if (call === undefined) throw new RpcError(RPC_CODES.methodNotFound, 'Method not found');
      const values = valuesOf(call, params as unknown[] | Record<string, unknown>);
      const result = await (call.run as (...values: unknown[]) => unknown)(...values);
      meter(name, 'answered');
      return { result };
    } catch (error) {
      if (error instanceof RpcError) {
        meter(name, 'refused');
        return { error };
      }
      meter(name, 'failed');
      onFault(error as Error, name);
      return refused(RPC_CODES.internal, FAULT_MESSAGE);
    }
  }
}

/** Builds the error response for input that is not a request, such as a body that is not JSON. */
export function refusal(code: number, message: string): RpcAnswer {
  return answerOne({ isVersion2: false, id: null, outcome: refused(code, message) });
}

/**
 * Returns Bitcoin Core's HTTP status for a JSON-RPC 1.0 error. The status matters: the mining program minerd retries
 * forever unless an unknown method gets 404.
 */
function statusOf(code: number): number {
  if (code === RPC_CODES.methodNotFound) return 404;
  return code === RPC_CODES.invalidRequest ? 400 : 500;
}

function answerOne(request: RpcRequest): RpcAnswer {
  if (isNotification(request)) return { status: 204, body: undefined };
  const { isVersion2, outcome } = request;
  const status = isVersion2 || 'result' in outcome ? 200 : statusOf(outcome.error.code);
  return { status, body: `${textOf(request)}\n` };
}

function isNotification({ isVersion2, id }: RpcRequest): boolean {
  return isVersion2 && id === undefined;
}

function textOf({ isVersion2, id = null, outcome }: RpcRequest): string {
  const error = 'error' in outcome ? { code: outcome.error.code, message: outcome.error.message } : null;
  const result = 'result' in outcome ? outcome.result : null;
  if (!isVersion2) return JSON.stringify({ result, error, id });
  return JSON.stringify({ jsonrpc: '2.0', ...(error === null ? { result } : { error }), id });
}

function refused(code: number, message: string): Outcome {
  return { error: new RpcError(code, message) };
}
