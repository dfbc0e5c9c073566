import { expect, it } from 'vitest';
import { findProgram, wantedBy } from './program.js';

const STARTERS = { 'my_node.py': 'Python starter', 'MyNode.java': 'Java starter' };
const CHOICES = [
  wantedBy('python3 my_node.py', Buffer.from(STARTERS['my_node.py']), true),
  wantedBy('java MyNode.java', Buffer.from(STARTERS['MyNode.java']), true),
  wantedBy('sh run.sh', Buffer.alloc(0), true),
];

/** Returns the program of a submission that consists of the starters and these changed files. */
function programAmong(changed: readonly string[]): string {
  const contents = { ...STARTERS, ...Object.fromEntries(changed.map((path) => [path, `work in ${path}`])) };
  const files = Object.entries(contents).map(([path, text]) => ({
    path,
    content: Buffer.from(text),
    isExecutable: false,
  }));
  return findProgram({ files, problems: [] }, CHOICES).path;
}

it.each([
  ['my_node.py', []],
  ['my_node.py', ['my_node.py', 'run_tests.sh']],
  ['my_node.py', ['my_node.py', 'setup.sh', 'clean.sh']],
  ['solution.py', ['solution.py', 'test.sh']],
  ['my_node_final.py', ['my_node_final.py', 'Try.java']],
  ['MyNode.java', ['MyNode.java', 'plot.py', 'compare.py']],
  ['run.sh', ['run.sh', 'node.c', 'plot.py', 'compare.py']],
  ['run.sh', ['run.sh', 'MyNode.java']],
  ['start.sh', ['start.sh', 'node.c']],
])('runs %s if the student wrote %j', (program, changed) => {
  expect(programAmong(changed)).toBe(program);
});

it('does not choose between two changed starters', () => {
  expect(() => programAmong(['my_node.py', 'MyNode.java'])).toThrow('could be the program: my_node.py, MyNode.java');
});
