import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { Agent } from 'node:http';
import { join } from 'node:path';
import { postJson } from './post-json.js';

const USER = 'bench';
export const AUTHORIZATION = `Basic ${Buffer.from(`${USER}:${USER}`).toString('base64')}`;
const STOP_MS = 20_000;

/** Returns the first line of `litecoind -version`, or undefined if litecoind is not installed. */
export function litecoinVersion(): string | undefined {
  try {
    return execFileSync('litecoind', ['-version'], { encoding: 'utf8' }).split('\n')[0];
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** Daemons of Litecoin Core on regtest, numbered from 1. They connect to each other only on request. */
export class LitecoinDaemons {
  readonly ports: number[] = [];
  readonly rpcPorts: number[] = [];
  readonly #agent = new Agent({ keepAlive: true });
  readonly #children: ChildProcess[] = [];
  #isStopped = false;

  constructor(private readonly directory: string) {}

  get pids(): number[] {
    return this.#children.map(({ pid }) => pid!);
  }

  /** Starts a daemon, and returns its number. */
  spawn(port: number, rpcPort: number): number {
    if (this.#isStopped) throw new Error('stopped before it was launched');
    const dataDir = join(this.directory, `node${this.#children.length + 1}`);
    mkdirSync(dataDir, { recursive: true });
    const options = [
      ...['-regtest', `-datadir=${dataDir}`, '-printtoconsole=0', '-server', `-rpcport=${rpcPort}`],
      ...[`-rpcuser=${USER}`, `-rpcpassword=${USER}`, '-rpcthreads=16', '-rpcworkqueue=4096'],
      ...['-listen=1', `-bind=127.0.0.1:${port}`, '-listenonion=0', '-dnsseed=0'],
      // Only regtest runs these self-checks by default.
      ...['-checkmempool=0', '-checkblockindex=0'],
      // Once MWEB is active, from height 432, litecoind cannot mine an empty block.
      '-vbparams=mweb:-2:0',
      // Without this option, litecoind delays transactions for seconds to hide their origin.
      '-whitelist=noban@127.0.0.1',
      '-connect=0',
    ];
    this.ports.push(port);
    this.rpcPorts.push(rpcPort);
    return this.#children.push(spawn('litecoind', options, { stdio: ['ignore', 'ignore', 'inherit'] }));
  }

  async call<T>(node: number, method: string, ...params: readonly unknown[]): Promise<T> {
    return resultOf(await this.post<RpcResponse<T>>(node, { method, params }));
  }

  async batch<T>(node: number, calls: readonly (readonly [method: string, ...params: unknown[]])[]): Promise<T[]> {
    const requests = calls.map(([method, ...params]) => ({ method, params }));
    return (await this.post<RpcResponse<T>[]>(node, requests)).map(resultOf);
  }

  post<T>(node: number, body: object): Promise<T> {
    const headers = { authorization: AUTHORIZATION };
    return postJson<T>({ agent: this.#agent, port: this.rpcPorts[node - 1]!, path: '/', headers, body });
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#agent.destroy();
    await Promise.all(
      this.#children.map(async (child) => {
        if (child.exitCode !== null || child.signalCode !== null) return;
        const timer = setTimeout(() => child.kill('SIGKILL'), STOP_MS);
        child.kill('SIGTERM');
        await once(child, 'exit');
        clearTimeout(timer);
      }),
    );
  }
}

export interface RpcResponse<T> {
  readonly result: T;
  readonly error: { readonly message: string } | null;
}

function resultOf<T>({ result, error }: RpcResponse<T>): T {
  if (error !== null) throw new Error(`litecoind: ${error.message}`);
  return result;
}
