import { expect, it, onTestFinished } from 'vitest';
import { Reader } from './reader.js';
import { VirtualTab } from './virtual-tab.js';

async function open(query: string): Promise<Reader> {
  const reader = new Reader(await VirtualTab.open(query));
  onTestFinished(() => reader.tab.close());
  return reader;
}

const finished = (reader: Reader): (string | null)[] =>
  reader.all('.learn nav a.finished').map((link) => link.getAttribute('aria-label'));

it('marks a chapter when it ends, and resumes after it from the menu and from another lesson', async () => {
  const reader = await open('?lang=en&learn=money');
  await reader.hasStep();
  expect(finished(reader)).toEqual([]);
  await reader.play();
  expect(finished(reader)).toEqual([expect.stringMatching(/^Chapter 1: .+ \(finished\)$/)]);

  await reader.click('.learn .leave a', 'Rules');
  await reader.hasStep();
  await reader.click('.learn .leave a', 'Money');
  await reader.hasStep();
  expect(reader.texts('.learn h2')).toEqual(['2 Paying']);

  await reader.click('.learn .leave a', 'Close');
  await reader.click('.offers .menu > button');
  await reader.click('.offers a', '1 of 4 chapters');
  await reader.hasStep();
  expect(reader.texts('.learn h2')).toEqual(['2 Paying']);
});

it('invites to continue the first lesson once another tab has finished a chapter', async () => {
  const reader = await open('?lang=en');
  await reader.tab.until('the page invites', () => reader.has('.invitation'));
  expect(reader.texts('.invitation .start')).toEqual(['Start the first lesson']);
  const window = reader.tab.document.defaultView!;
  window.localStorage.setItem('finished chapter 1', 'yes');
  window.dispatchEvent(new window.Event('storage'));
  await reader.click('.invitation .start', 'Continue the first lesson');
  await reader.hasStep();
  expect(reader.texts('.learn h2')).toEqual(['2 Work']);
});
