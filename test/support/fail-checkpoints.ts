import Sqlite from 'better-sqlite3';
import { onTestFinished, vi } from 'vitest';

/** Makes the explicit WAL checkpoints of one database fail with this code, until the test ends. */
export function failCheckpoints(file: string, code: string): void {
  const pragma = Reflect.get<Sqlite.Database, 'pragma'>(Sqlite.prototype, 'pragma');
  const spy = vi.spyOn(Sqlite.prototype, 'pragma').mockImplementation(function (
    this: Sqlite.Database,
    source,
    options,
  ) {
    if (this.name === file && source.startsWith('wal_checkpoint')) throw new Sqlite.SqliteError(code, code);
    return pragma.call(this, source, options);
  });
  onTestFinished(() => spy.mockRestore());
}
