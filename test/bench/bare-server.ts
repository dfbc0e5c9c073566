import { createServer } from 'node:http';
import { join } from 'node:path';

/**
 * Baseline server that runs in its own process: node bare-server.js PORT MODE [DIRECTORY].
 * It parses the JSON body of a POST and responds with 202, either immediately (mode `parse`) or after a durable SQLite
 * commit (mode `commit`). Requests that arrive in the same event-loop iteration share one commit.
 */
const [port, mode, directory] = process.argv.slice(2);
/** Calls back once the text is stored. */
let store = (_text: string, done: () => void): void => done();
if (mode === 'commit') {
  // Imported only in this mode, because loading SQLite doubles the startup time.
  const { default: Sqlite } = await import('better-sqlite3');
  const database = new Sqlite(join(directory!, 'bare.db'));
  database.pragma('journal_mode = wal');
  database.pragma('synchronous = FULL');
  database.exec('CREATE TABLE entries (id INTEGER PRIMARY KEY, body TEXT)');
  const insert = database.prepare('INSERT INTO entries (body) VALUES (?)');
  let waiting: { readonly text: string; readonly done: () => void }[] = [];
  const insertAll = database.transaction(() => {
    for (const { text } of waiting) insert.run(text);
  });
  const commit = (): void => {
    insertAll();
    const stored = waiting;
    waiting = [];
    for (const { done } of stored) done();
  };
  store = (text, done) => {
    if (waiting.push({ text, done }) === 1) setImmediate(commit);
  };
}
createServer((request, response) => {
  const chunks: Buffer[] = [];
  request.on('data', (chunk: Buffer) => chunks.push(chunk));
  request.on('end', () => {
    const body = Buffer.concat(chunks).toString();
    const responseBody = JSON.stringify({ id: '0'.repeat(64), status: 'pending' });
    const respond = (): void =>
      void response
        .writeHead(202, { 'content-type': 'application/json', 'content-length': responseBody.length })
        .end(responseBody);
    if (body === '') respond();
    else store((JSON.parse(body) as { data: string }).data, respond);
  });
}).listen(Number(port), '127.0.0.1', () => process.stdout.write('listening\n'));
