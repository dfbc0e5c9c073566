import { statSync } from 'node:fs';

/**
 * Detects changes to a file by polling. Editors and Kubernetes do not modify a file in place: they replace the file or
 * a symbolic link to it. A file system watcher on the original file would therefore miss the change.
 */
export class FileWatch {
  #readStamp: string | undefined;
  #lastStamp: string | undefined;

  constructor(private readonly path: string) {}

  /**
   * Returns true once per change, but only when two consecutive calls find the file in the same state. A file that is
   * still changing may be half written.
   */
  hasChanged(): boolean {
    const stamp = this.#stamp();
    const isStable = stamp === this.#lastStamp;
    this.#lastStamp = stamp;
    if (!isStable || stamp === this.#readStamp) return false;
    this.#readStamp = stamp;
    return true;
  }

  #stamp(): string {
    try {
      const { ino, size, mtimeNs, ctimeNs } = statSync(this.path, { bigint: true });
      return [ino, size, mtimeNs, ctimeNs].join();
    } catch (error) {
      return String((error as NodeJS.ErrnoException).code);
    }
  }
}
