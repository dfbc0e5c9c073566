import { expect, it } from 'vitest';
import { Complaints } from './complaints.js';

const MEMBERS = ['a', 'b', 'c', 'd'];

/** Each element names the members that complain in one second. A capital letter complains for a follower. */
function after(...seconds: string[]): Complaints {
  const complaints = new Complaints();
  for (const [second, names] of seconds.entries()) {
    complaints.update(
      MEMBERS.map((name) => ({
        name,
        hasOverdueEntries: names.toLowerCase().includes(name),
        complainsFor: names.includes(name.toUpperCase()) ? 'follower' : undefined,
      })),
      second * 1_000,
      1_000,
    );
  }
  return complaints;
}

it.each([
  ['nobody complains', ['', ''], []],
  ['a complaint lasts', ['', 'a', 'ab', 'ab'], [1_000, 2_000]],
  ['a complaint has ended', ['a', 'a', ''], []],
  ['a member complains again', ['a', '', 'a'], [2_000]],
  ['a member complains for a follower, and then for itself', ['', 'A', 'a'], [1_000]],
  ['members take turns', ['a', 'ab', 'b'], [1_000]],
])('knows the start of each complaint if %s', (_, seconds, sinceMs) => {
  expect(after(...seconds).sinceMs).toEqual(sinceMs);
});

it.each([
  ['the only member that complains', ['a', 'a', 'a'], MEMBERS, ['a']],
  ['nobody for a new complaint', ['', 'a', 'a'], MEMBERS, []],
  ['a member that has just withdrawn its complaint', ['a', 'a', 'a', '', ''], MEMBERS, ['a']],
  ['nobody two timeouts later', ['a', 'a', 'a', '', '', ''], MEMBERS, []],
  ['a member in spite of a new second complaint', ['a', 'a', 'ab'], MEMBERS, ['a']],
  ['nobody for the complaint of a follower', ['A', 'A', 'A', 'A'], MEMBERS, []],
  ["nobody for a new complaint that follows a follower's", ['A', 'A', 'A', 'a', 'a'], MEMBERS, []],
  ['a member that has just begun to blame a follower', ['a', 'a', 'a', 'A', 'A'], MEMBERS, ['a']],
  ['nobody if a follower of another member agrees', ['aB', 'aB', 'aB'], MEMBERS, []],
  ['nobody if two of four complain', ['ab', 'ab', 'ab'], MEMBERS, []],
  ['nobody if the other miners are no quorum', ['a', 'a', 'a'], ['a', 'b', 'c'], []],
])('passes over %s', (_, seconds, miners, names) => {
  expect(MEMBERS.filter((name) => after(...seconds).isPassedOver(name, miners, 3))).toEqual(names);
});
