import { expect, it } from 'vitest';
import { findProgram, wantedBy, type Program } from './program.js';

const STARTERS = { 'my_node.py': 'Python starter', 'MyNode.java': 'Java starter' };
const CHOICES = [
  wantedBy('python3 my_node.py', Buffer.from(STARTERS['my_node.py']), true),
  wantedBy('java MyNode.java', Buffer.from(STARTERS['MyNode.java']), true),
  wantedBy('sh run.sh', Buffer.alloc(0), true),
];

function programOf(contents: Record<string, string>): Program {
  const files = Object.entries(contents).map(([path, text]) => ({
    path,
    content: Buffer.from(text),
    isExecutable: false,
  }));
  return findProgram({ files, problems: [] }, CHOICES);
}

/** Returns the program of a submission that consists of the starters and these changed files. */
function programAmong(changed: readonly string[]): string {
  return programOf({ ...STARTERS, ...Object.fromEntries(changed.map((path) => [path, `work in ${path}`])) }).path;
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
  ['my_node.py', ['my_node.py', 'tests/run.sh']],
  ['my_node.py', ['tests/all.sh']],
  ['run.sh', ['run.sh', 'tests/run.sh']],
  ['start.sh', ['start.sh', 'node.c']],
])('runs %s if the student wrote %j', (program, changed) => {
  expect(programAmong(changed)).toBe(program);
});

it('does not choose between two changed starters', () => {
  expect(() => programAmong(['my_node.py', 'MyNode.java'])).toThrow('could be the program: my_node.py, MyNode.java');
});

it('finds a launcher inside wrapper folders and zip files', () => {
  const files = { 'report.pdf': 'x', LICENSE: 'x', 'a.zip/work/run.sh': 'make', 'a.zip/work/src/node.c': 'x' };
  expect(programOf(files)).toMatchObject({ path: 'a.zip/work/run.sh', subfolder: 'a.zip/work/' });
});

it('does not mark the untouched starter in place of a launcher in a subfolder', () => {
  expect(() => programAmong(['rust/run.sh', 'rust/main.rs'])).toThrow('rust/run.sh is not run');
});

it.each([
  ['#!/bin/sh -e\r\n', 'sh -e run.sh'],
  ['\uFEFF#!/usr/bin/env zsh\r\n', 'zsh run.sh'],
  ['#! /opt/homebrew/bin/bash\n', 'bash run.sh'],
  ['#!/usr/bin/env -S bash -eu\n', 'bash -eu run.sh'],
])('runs a launcher that begins with %j as `%s`', (line, command) => {
  expect(programOf({ 'run.sh': `${line}make\n` }).command).toBe(command);
});

it('accepts one folder of other versions, but not what may be a class', () => {
  const files = { 'my_node.py': 'a', 'ada/my_node.py': 'b' };
  expect(programOf(files).notes).toEqual(['not run: ada/my_node.py']);
  expect(() => programOf({ ...files, 'bob/my_node.py': 'c' })).toThrow('ada/my_node.py, bob/my_node.py');
});
