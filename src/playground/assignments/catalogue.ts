// The assignments, and the folders that hand them out.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import { pathExists } from '../../cli/kit/files/files.js';
import { makeOutDirectory, writeOut } from '../../cli/kit/files/out-file.js';
import { printable } from '../../cli/kit/output/format.js';

export interface Starter {
  readonly file: string;
  readonly command: string;
  /** Replaces `command` under --mark-all, if the handout advises several ways to run the program. */
  readonly gradedCommand?: string;
}

interface Assignment {
  readonly about: string;
  readonly starters: readonly [Starter, ...Starter[]];
  /** The options that only some assignments have. */
  readonly options: readonly string[];
}

const python = (file: string): Starter => ({
  file,
  command: `${process.platform === 'win32' ? 'py' : 'python3'} ${file}`,
});

/**
 * Only the compiler finds other source files, and a main class that is not the first. Only `java MyNode.java` accepts a
 * package or a renamed class. Class files in the submission may be outdated, so new ones go into a folder of their own.
 */
const JAVA =
  process.platform === 'win32'
    ? 'javac -Xprefer:source MyNode.java && java MyNode'
    : 'if javac -Xprefer:source -d .compiled MyNode.java && [ -f .compiled/MyNode.class ]; then java -cp .compiled:. MyNode; else java MyNode.java; fi';

export const ASSIGNMENTS = {
  'mine-your-name': {
    about: 'an hour: find a block, see your name on it',
    starters: [python('mine.py')],
    options: ['live'],
  },
  'selfish-miner': {
    about: 'a day: get more blocks than your share',
    starters: [python('selfish.py')],
    options: ['live', 'alpha', 'gamma', 'seed'],
  },
  'own-node': {
    about: 'a week: write a node in 15 stages, and join real ones',
    starters: [
      python('my_node.py'),
      { file: 'my_node.mjs', command: 'node my_node.mjs' },
      { file: 'MyNode.java', command: 'java MyNode.java', gradedCommand: JAVA },
    ],
    options: ['stage', 'seed', 'verbose', 'save', 'join', 'name', 'peer', 'url', 'token', 'ca'],
  },
} as const satisfies Record<string, Assignment>;

export type Name = keyof typeof ASSIGNMENTS;

export function handOut(name: Name, folder: string): void {
  if (pathExists(folder)) throw new CliError(`${printable(folder)} already exists: choose another --out`, EXIT.failed);
  makeOutDirectory(folder);
  for (const file of ['README.md', ...ASSIGNMENTS[name].starters.map((starter) => starter.file)])
    writeOut(join(folder, file), handoutOf(name, file));
}

export function handoutOf(name: Name, file: string): Buffer {
  return readFileSync(join(import.meta.dirname, 'handouts', name, file));
}
