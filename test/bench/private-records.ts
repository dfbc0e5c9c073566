import { execFile } from 'node:child_process';
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { LAUNCHER } from '../support/launcher.js';
import { privateSender } from '../support/private-sender.js';
import { removableDirectory } from '../support/removable-directory.js';
import { storedLine, storedName } from '../support/stored-lines.js';
import { withNetwork } from './contenders/member-network.js';
import type { Report, Row } from './report.js';
import { peakMiB } from './resident-memory.js';

const SUBJECTS = 1_000;
const RECORDS_EACH = 1_000;
const LIMIT_MIB = 256;
const POLL_MS = 10;
const [KEY, ADDRESS] = ['customer/0', 'user0@example.com'];

/** Only the measured subject's records go through the members. The others are written straight into the folder. */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  const [folder, proof] = [join(directory.path, 'private'), join(directory.path, 'proof.zip')];
  try {
    return await withNetwork(directory.path, {}, async (network) => {
      const post = await privateSender(network, directory.path);
      await post(`/ingest/${KEY}`, textsOf(0).join('\n'));
      await network.idle();
      for (let subject = 1; subject < SUBJECTS; subject++) {
        const lines = textsOf(subject).map((text) => `${storedLine(text, `customer/${subject}`)}\n`);
        await appendFile(join(folder, storedName()), lines.join(''));
      }
      const history = ['history', KEY, '--url', network.nodes[1]!.url];
      await promisify(execFile)(process.execPath, [LAUNCHER, ...history, '--prove', proof]);
      const rows = [
        await measure([...history, '--join', '--private', folder], ADDRESS),
        await measure(['disclose', proof, '--private', folder], ADDRESS),
        await measure(['erase', '--private', folder, '--containing', ADDRESS, '--yes'], '\n'),
      ];
      return { name: "one subject's 1,000 private records among a million", rows };
    });
  } finally {
    directory.remove();
  }
}

function textsOf(subject: number): string[] {
  return Array.from({ length: RECORDS_EACH }, (_, serial) =>
    JSON.stringify({ user: `user${subject}@example.com`, serial, note: 'x'.repeat(150) }),
  );
}

/** @param mark a text that the command must print once for each record. */
async function measure(args: readonly string[], mark: string): Promise<Row> {
  const startMs = performance.now();
  const running = promisify(execFile)(process.execPath, [LAUNCHER, ...args]);
  let peak = 0;
  const poll = setInterval(() => (peak = peakMiB(running.child.pid!) || peak), POLL_MS);
  running.child.once('exit', () => clearInterval(poll));
  const { stdout, stderr } = await running;
  const found = stdout.split(mark).length - 1;
  if (found !== RECORDS_EACH) throw new Error(`${args[0]} found ${found} records: ${stderr}`);
  const note = `${((performance.now() - startMs) / 1000).toFixed(1)} s, ${stderr.includes('%') ? 'with' : 'no'} progress`;
  return { label: `${args[0]}: peak memory`, value: peak, unit: 'MiB', limit: LIMIT_MIB, note };
}
