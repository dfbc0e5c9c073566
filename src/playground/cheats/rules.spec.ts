import { expect, it } from 'vitest';
import type { CheatVerdict } from '../../client/answers.js';
import '../../common/english.js';
import { t } from '../../common/text/texts.js';
import { checkProofOfWork } from '../../consensus/check-header.js';
import type { BlockHeader } from '../../consensus/header.js';
import { createParams } from '../../consensus/params.js';
import type { RuleError } from '../../consensus/rule-error.js';
import { reasonText } from './rules.js';

const params = createParams({ network: 'test', difficulty: 3 });

function reasonFor(bits: number): string | undefined {
  try {
    checkProofOfWork({ bits } as BlockHeader, 'f'.repeat(64), params);
    return undefined;
  } catch (error) {
    const { code, message: detail } = error as RuleError;
    return reasonText({ result: 'rejected', code, detail } as CheatVerdict);
  }
}

// A verdict on the wire has only a code and a sentence, so rewording that sentence must fail this test.
it('tells the two checks of high-hash apart', () => {
  expect(reasonFor(params.limitBits)).toBe(t('cheat.why.high-hash'));
  expect(reasonFor(0x2100ffff)).toBe(t('cheat.why.limit'));
});
