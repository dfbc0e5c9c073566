import 'reflect-metadata';
import { limitHeapGrowth } from './common/heap-growth.js';
import { leave } from './common/leave.js';
import { EXIT } from './cli/exit.js';
import { wasStopped } from './cli/live/until-stopped.js';
import { flushStandardOutput, standardOutput } from './cli/output/standard-output.js';
import { runCli } from './run-cli.js';
import { sourceStack } from './cli/source-stack.js';
import { StandardError } from './cli/output/standard-error.js';

/**
 * Nothing that the command has begun takes longer than this once it is over, except what hangs: a log that nobody reads,
 * a lookup that no DNS server answers.
 */
const LINGER_MS = 500;

const stderr = new StandardError(process.stderr);

let isOutputLost = false;
const stdout = standardOutput((error) => {
  // The reader of a pipe may leave when it has seen enough (`minichain chain | head`), and says nothing about it.
  if (error.code === 'EPIPE') process.exit(EXIT.readerGone);
  isOutputLost = true;
  void stderr.end(`minichain: cannot write to standard output: ${error.message}\n`, EXIT.failed);
});
// Node.js itself would wait until somebody reads its report.
process.on('uncaughtException', (error: unknown) => {
  const report = error instanceof Error ? sourceStack(error) : String(error);
  void stderr.end(`minichain: crashed: ${report}\n`, EXIT.failed);
});

// A node has more to load first.
if (process.argv[2] !== 'start') limitHeapGrowth();

const { env, stdin } = process;
const outcome = await runCli(process.argv.slice(2), { env, stdin, stdout, stderr });
// A slow reader, such as a pager, gets the whole result. A command that was told to stop waits for nobody.
if (!wasStopped()) await flushStandardOutput();
const code = isOutputLost ? EXIT.failed : outcome;
process.exitCode = code;
setTimeout(() => leave(code), LINGER_MS).unref();
