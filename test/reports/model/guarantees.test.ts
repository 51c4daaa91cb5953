import { describe, expect, it } from 'vitest';
import { chancesWords, inSentence, titleOf } from '../../../reports/model/guarantees.js';

describe('inSentence', () => {
  it('keeps acronyms in capitals', () => {
    expect(inSentence(titleOf('pram'))).toBe('PRAM');
    expect(inSentence(titleOf('causal-memory'))).toBe('causal memory');
  });
});

describe('chancesWords', () => {
  it('counts the chances, or says that the guarantee was not checked', () => {
    expect(chancesWords({ evidence: { checked: 1204, what: 'reads of the key' } })).toBe(
      '1,204 reads of the key',
    );
    expect(chancesWords({ evidence: { checked: 0, what: 'reads of the key' } })).toBe('0 reads of the key');
    expect(chancesWords({ evidence: { checked: 0, what: '' }, reason: { kind: 'unsupported' } })).toBe(
      'not checked',
    );
  });
});
