import { compileFunction } from 'node:vm';
import type { Timer } from '../../src/node/base/common/time/clock.js';
import type { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import type { VirtualClock } from '../../src/playground/simulation/virtual-clock.js';

/** Work must take time, or a miner without a limit, and a loop that watches the clock, would never let any pass. */
const TASK_MS = 0.1;
const CLOCK_READING_MS = 0.001;

/** Globals of Node.js that a script must not find, because they are not a browser's, or use the real clock or network. */
const HIDDEN = [
  'global',
  'process',
  'Buffer',
  'setImmediate',
  'clearImmediate',
  'setInterval',
  'clearInterval',
  'fetch',
  'localStorage',
];

type Globals = Record<string, unknown>;

/** What all threads of a tab share. */
export interface Machine {
  readonly clock: VirtualClock;
  readonly random: SeededRandom;
  /** The errors that any thread has logged or reported. */
  readonly faults: string[];
}

/** Ends a task that would never return. */
export class EndOfTask extends Error {}

/** Runs a browser's script in this process, with timers on a virtual clock and with seeded randomness. */
export class VirtualThread {
  /** The script's `globalThis`. */
  readonly scope: Globals = Object.create(null);
  readonly #machine: Machine;
  #hasEnded = false;

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  readonly post = (task: () => void, delayMs = 0): Timer => {
    const { clock } = this.#machine;
    return clock.after(delayMs, () => {
      if (this.#hasEnded) return;
      clock.work(TASK_MS);
      try {
        task();
      } catch (error) {
        if (!(error instanceof EndOfTask)) throw error;
      }
    });
  };

  end(): void {
    this.#hasEnded = true;
  }

  /**
   * Runs a script whose globals are those of Node.js, except for `globals` and those of #ownGlobals. The replaced ones
   * become variables of a function around the script. A context of node:vm would have its own Uint8Array and Object,
   * and so would not recognise what TextEncoder or structuredClone return.
   */
  run(script: string, filename: string, globals: Globals): void {
    const hidden = Object.fromEntries(HIDDEN.map((name) => [name, undefined]));
    const own = { ...hidden, ...globals, ...this.#ownGlobals() };
    const names = Object.keys(own);
    for (const name of Object.getOwnPropertyNames(globalThis)) {
      if (name in own) continue;
      Object.defineProperty(this.scope, name, { get: () => Reflect.get(globalThis, name), configurable: true });
    }
    const accessors = names.map((name) => `${name}: { get: () => ${name}, set: (to) => void (${name} = to) }`);
    const prelude = `Object.defineProperties(globalThis, { ${accessors.join()} });`;
    compileFunction(`${prelude} (function () { ${script}\n})()`, names, { filename })(...Object.values(own));
  }

  #ownGlobals(): Globals {
    const { clock, random, faults } = this.#machine;
    const readClock = (): number => {
      clock.work(CLOCK_READING_MS);
      return clock.monotonicMs();
    };
    const nowMs = (): number => Math.floor(clock.nowMs());
    const cancel = (timer?: Timer): void => timer?.cancel?.();
    const report = (...parts: unknown[]): void => void faults.push(parts.map(describe).join(' '));
    const ignore = (): void => undefined;
    const newChannel = (): object => Port.pair(this, this);
    return {
      globalThis: this.scope,
      self: this.scope,
      setTimeout: this.post,
      clearTimeout: cancel,
      requestAnimationFrame: (draw: (ms: number) => void) => this.post(() => draw(readClock()), 16),
      cancelAnimationFrame: cancel,
      performance: { now: readClock },
      Date: new Proxy(Date, {
        construct: (target, args) => Reflect.construct(target, args.length === 0 ? [nowMs()] : args),
        get: (target, name) => (name === 'now' ? nowMs : Reflect.get(target, name)),
      }),
      Math: Object.create(Math, { random: { value: () => random.next() } }),
      crypto: {
        getRandomValues(array: ArrayBufferView) {
          new Uint8Array(array.buffer, array.byteOffset, array.byteLength).set(random.bytes(array.byteLength));
          return array;
        },
      },
      MessageChannel: function MessageChannel() {
        return newChannel();
      },
      // The real one compiles in another thread, while virtual time would run ahead.
      WebAssembly: Object.create(WebAssembly, {
        compile: { value: async (bytes: ArrayBuffer) => new WebAssembly.Module(bytes) },
      }),
      console: { error: report, warn: ignore, info: ignore, log: ignore, debug: ignore },
      reportError: report,
    };
  }
}

function describe(part: unknown): string {
  return part instanceof Error ? String(part.stack) : typeof part === 'string' ? part : JSON.stringify(part);
}

type Listener = (event: { readonly data: unknown }) => void;

/** One end of a message channel, or of the channel between a worker and its page. */
export class Port {
  readonly #listeners = new Set<Listener>();
  readonly #thread: VirtualThread;
  #other!: Port;

  private constructor(thread: VirtualThread) {
    this.#thread = thread;
  }

  static pair(first: VirtualThread, second: VirtualThread): { port1: Port; port2: Port } {
    const [port1, port2] = [new Port(first), new Port(second)];
    [port1.#other, port2.#other] = [port2, port1];
    return { port1, port2 };
  }

  readonly addEventListener = (type: string, listener: Listener): void => {
    if (type === 'message') this.#listeners.add(listener);
  };

  readonly removeEventListener = (_type: string, listener: Listener): void => void this.#listeners.delete(listener);

  readonly postMessage = (message: unknown): void => {
    const [data, to] = [structuredClone(message), this.#other];
    to.#thread.post(() => {
      for (const listener of to.#listeners) listener({ data });
    });
  };

  start(): void {}
}
