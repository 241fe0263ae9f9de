/** For each property of an atomic broadcast, the checker detects traces that violate it. */
import { describe, expect, test } from 'vitest';
import { broadcastPropertyNames } from '../../../../src/protocols/slots/check/property-sentences.js';
import { verdictOf } from '../../../checker/verdict-of.js';
import { BroadcastScript } from './broadcast-script.js';
import { learnedViolations } from './learned-violations.js';
import { logViolations } from './log-violations.js';
import { both, judged } from './violation.js';

const cases = [...logViolations, ...learnedViolations];

describe('violations of an atomic broadcast', () => {
  for (const level of both) {
    const ofLevel = cases.filter(({ levels }) => levels.includes(level));
    test.each(ofLevel)(`$property is violated at level ${level}: $rule`, ({ property, text, breaks }) => {
      const script = BroadcastScript.served();
      breaks(script);
      const { state, found } = judged(script, level);
      expect(state).toBe('violated');
      expect(found.map((each) => each.property)).toContain(property);
      if (text !== undefined) expect(found.map((each) => each.text).join('\n')).toContain(text);
    });
  }

  test('every property has a trace that violates it', () => {
    expect(new Set(cases.map(({ property }) => property))).toEqual(new Set(broadcastPropertyNames));
  });

  test('properties that need level steps are not checked at level decisions', () => {
    const { checked, notChecked } = verdictOf(BroadcastScript.served().told('decisions'));
    expect(notChecked).toEqual(
      expect.arrayContaining(['validity', 'executed-once', 'same-order', 'only-proposed', 'all-learned']),
    );
    expect(checked).toEqual(expect.arrayContaining(['agreement', 'learned-means-chosen', 'membership']));
  });
});
