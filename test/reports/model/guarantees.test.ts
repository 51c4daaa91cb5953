import { describe, expect, it } from 'vitest';
import { describeEvidence, inlineTitle } from '../../../reports/model/guarantees.js';

describe('inlineTitle', () => {
  it('keeps acronyms in capitals', () => {
    expect(inlineTitle('pram')).toBe('PRAM');
    expect(inlineTitle('causal-memory')).toBe('causal memory');
  });
});

describe('describeEvidence', () => {
  it('reports what was counted, or that the guarantee was not checked', () => {
    expect(describeEvidence({ evidence: { checked: 1204, what: 'reads of the key' } })).toBe(
      'checked 1,204 reads of the key',
    );
    expect(describeEvidence({ evidence: { checked: 0, what: 'reads of the key' } })).toBe(
      'checked 0 reads of the key',
    );
    expect(describeEvidence({ evidence: { checked: 0, what: '' }, reason: { kind: 'unsupported' } })).toBe(
      'not checked',
    );
  });

  it('does not put a plural after a count of one', () => {
    expect(describeEvidence({ evidence: { checked: 1, what: 'reads of the key' } })).toBe(
      'reads of the key: 1 checked',
    );
  });
});
