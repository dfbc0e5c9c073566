import { statSync } from 'node:fs';

/**
 * Detects changes to files by polling. Editors and Kubernetes do not modify a file in place: they replace the file or
 * a symbolic link to it. A file system watcher on the original file would therefore miss the change.
 */
export class FileWatch {
  readonly #paths: readonly string[];
  #readStamp: string | undefined;
  #lastStamp: string | undefined;

  constructor(...paths: readonly string[]) {
    this.#paths = paths;
  }

  /**
   * Returns true once per change, but only when two consecutive calls find the files in the same state. A file that is
   * still changing may be half written.
   */
  hasChanged(): boolean {
    const stamp = this.#paths.map((path) => this.#stamp(path)).join(' ');
    const isStable = stamp === this.#lastStamp;
    this.#lastStamp = stamp;
    if (!isStable || stamp === this.#readStamp) return false;
    this.#readStamp = stamp;
    return true;
  }

  #stamp(path: string): string {
    try {
      const { ino, size, mtimeNs, ctimeNs } = statSync(path, { bigint: true });
      return [ino, size, mtimeNs, ctimeNs].join();
    } catch (error) {
      return String((error as NodeJS.ErrnoException).code);
    }
  }
}
