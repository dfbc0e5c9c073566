// Loads the English texts. The command line shares some sentences with the page, and always prints them in English.
import { readFileSync } from 'node:fs';
import { addTexts } from './text/texts.js';

addTexts(
  JSON.parse(readFileSync(new URL('languages/en.json', import.meta.url), 'utf8').trim()) as Record<string, string>,
);
