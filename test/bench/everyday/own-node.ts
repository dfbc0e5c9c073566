// These cases report only wall times, because the CPU time of a program that the checker kills may go uncounted.
import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { shellCommand } from '../../support/launcher.js';
import type { Row } from '../report.js';
import { compare } from './compare.js';
import type { Workspace } from './workspace.js';

const SOLUTION = 'python3 my_node.py';
const CHECKS = [
  { name: 'stage 4', options: ['--stage', '4'] },
  { name: 'all stages', options: [] },
];
const CLASS_SIZES = [2, 6];

/** The baseline is the solution alone, which reads the same events from files. */
export async function ownNode(workspace: Workspace): Promise<Row[]> {
  const cwd = addSolution(workspace.newFolder());
  const rows: Row[] = [];
  for (const { name, options } of CHECKS) {
    const inputs = workspace.newFolder();
    // The checker starts many copies, and kills each after its last answer. So a line is saved before it is passed on.
    const record = `import sys
with open(sys.argv[1], "w", buffering=1) as file:
    for line in sys.stdin: file.write(line); print(line, end="", flush=True)`;
    const recorder = `${shellCommand('python3', '-c', record)} ${shellCommand(inputs)}/$$`;
    await assignment(workspace, cwd, ['--mark', `${recorder} | ${SOLUTION}`, ...options]);
    const replay = readdirSync(inputs).map((file) => `${SOLUTION} <${shellCommand(join(inputs, file))} >/dev/null`);
    const [wall] = await compare({
      label: `own-node --mark, ${name}`,
      subject: () => assignment(workspace, cwd, ['--mark', SOLUTION, ...options]),
      baselineName: 'the solution alone',
      baseline: () => workspace.run('sh', ['-ec', replay.join('\n')], { cwd }),
    });
    rows.push(wall);
  }
  return rows;
}

/** The programs are isolated, as they are by default. */
export async function markAll(workspace: Workspace): Promise<Row[]> {
  const single = addSolution(workspace.newFolder());
  const rows: Row[] = [];
  for (const size of CLASS_SIZES) {
    const submissions = workspace.newFolder();
    for (let student = 1; student <= size; student++) addSolution(join(submissions, `student-${student}`));
    const [wall] = await compare({
      label: `own-node --mark-all, ${size} submissions`,
      subject: async () => {
        const output = await assignment(workspace, workspace.newFolder(), ['--mark-all', submissions]);
        // The exit code is 0 for low marks too, and a submission that fails early would look fast.
        if (output.match(/15 of 15 points/g)?.length !== size) throw new Error(`not all passed:\n${output}`);
      },
      baselineName: 'one --mark',
      baseline: () => assignment(workspace, single, ['--mark', SOLUTION]),
      rounds: 1,
    });
    rows.push(wall);
  }
  return rows;
}

function addSolution(folder: string): string {
  cpSync('test/own-node/solution.py', join(folder, 'my_node.py'));
  return folder;
}

function assignment(workspace: Workspace, cwd: string, options: readonly string[]): Promise<string> {
  return workspace.minichain(['assignment', 'own-node', '--seed', String(workspace.seed), ...options], { cwd });
}
