import { readFileSync } from 'node:fs';

/** A fenced code block in a Markdown file. */
export interface Fence {
  readonly language: string;
  readonly text: string;
}

/** Returns the fenced code blocks of a Markdown file, in order. */
export function fencesOf(page: string): Fence[] {
  const blocks = readFileSync(page, 'utf8').matchAll(/^( *)```(\w*)\n([^]*?)^\1```$/gm);
  return [...blocks].map(([, indent, language, text]) => ({
    language: language!,
    text: text!.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
  }));
}
