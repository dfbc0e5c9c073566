import { setTimeout as sleep } from 'node:timers/promises';

/** Repeats the work of senders, auditors and monitors while the faults run. */
export class Background {
  readonly errors: string[] = [];
  readonly #loops: Promise<void>[] = [];
  #isStopping = false;

  /** A step that throws ends its loop and fails the run. */
  repeat(name: string, pauseMs: () => number, step: () => Promise<void>): void {
    const loop = async (): Promise<void> => {
      while (!this.#isStopping) {
        await step();
        await sleep(pauseMs());
      }
    };
    const fail = (error: unknown): void => {
      console.error(name, error);
      this.errors.push(`${name}: ${String(error)}`);
    };
    this.#loops.push(loop().catch(fail));
  }

  /** Waits for the running steps, so that every record that was sent is acknowledged. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#loops);
  }
}
