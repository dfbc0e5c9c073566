import { expect, it } from 'vitest';
import { bestLanguage } from './best-language.js';

const LANGUAGES = ['de-AT', 'de', 'en', 'pt-PT', 'pt', 'sr-Latn', 'sr', 'zh-CN', 'zh-TW'].map((code) => ({ code }));

it.each([
  [['zh-cn'], 'zh-CN'],
  [['zh'], 'zh-CN'],
  [['zh-HK'], 'zh-TW'],
  [['zh_TW'], 'zh-TW'],
  [['sr-Latn-RS'], 'sr-Latn'],
  [['sr-RS'], 'sr'],
  [['pt-BR'], 'pt'],
  [['pt-PT', 'pt'], 'pt-PT'],
  [['de-CH', 'en'], 'de'],
  [['de-!'], 'de'],
  [[null, undefined, '', 'ja', 'en-US'], 'en'],
])('resolves the preferences %j to %s', (preferences, code) => {
  expect(bestLanguage(LANGUAGES, preferences)).toEqual({ code });
});
