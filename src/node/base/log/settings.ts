import { isLoopback, withoutBrackets } from '../config/address.js';
import { optional, path, textList } from '../config/field.js';

const CALENDAR =
  'the address of a calendar such as "https://alice.btc.calendar.opentimestamps.org" (http only on loopback)';

/** The shared log's part of SECTIONS in ../config/schema.ts. */
export const LOG_SECTIONS = {
  anchor: {
    calendars: textList(CALENDAR, isCalendar, {
      default: [],
      shownDefault: 'none',
      doc: 'URLs of OpenTimestamps calendars that anchor the chain in Bitcoin, once an hour if there are new entries.',
    }),
  },
  witness: {
    key: optional(
      path(undefined, {
        secret: true,
        doc: 'Path of an SSH key (Ed25519, no passphrase) with which this node signs settled blocks once an hour; unset = not a witness.',
      }),
    ),
  },
  members: {
    list: optional(
      path(undefined, {
        doc: "Path of the member list (members.txt); the members' votes make blocks final. Founders start with the same list; afterwards it holds the list that this company wants.",
      }),
    ),
    folder: optional(
      path(undefined, {
        doc: "Directory with the key and vote record of this node's member; unset = the node does not vote.",
      }),
    ),
  },
} as const;

function isCalendar(value: string): boolean {
  const url = URL.parse(value);
  if (url === null || ![url.origin, `${url.origin}/`].includes(value)) return false;
  return url.protocol === 'https:' || (url.protocol === 'http:' && isLoopback(withoutBrackets(url.hostname)));
}
