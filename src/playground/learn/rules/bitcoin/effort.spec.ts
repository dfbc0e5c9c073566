import { expect, it } from 'vitest';
import { readLanguage } from '../../../../page/language/language-folder.js';
import { addTexts } from '../../../../common/text/texts.js';
import { judgeHeader } from './check.js';
import { effortOf } from './effort.js';
import { HEADER_170 } from './real-blocks.js';

it.each([
  ['en', 0x1d00ffff, 1e8, '43 seconds'],
  ['en', 0x1d00ffff, 1e6, '72 minutes'],
  ['de', 0x1d00ffff, 2e5, '6 Stunden'],
  ['en', 0x1b04864c, 1e6, '720 days'],
  ['en', 0x1900896c, 1e9, '1,100 years'],
  ['fr', 0x17034219, 1e8, '120 millions d’années'],
  ['en', 0x17034219, 1e6, '12 billion years'],
])('words the time in %s for the bits %d at %d hashes a second', (language, bits, perSecond, time) => {
  addTexts(readLanguage(language));
  expect(effortOf({ ...judgeHeader(HEADER_170).header, bits }, perSecond).time.replaceAll(/\s/g, ' ')).toBe(time);
});
