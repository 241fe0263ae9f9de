/** Traces that violate a guarantee for clients and learners. Each breaks one rule. */
import { a1, c1, c2, l1, l2 } from './broadcast-script.js';
import { type Case, seven, steps, waits, x, y } from './violation.js';

const stalled = 'and nothing has moved forward for 30 s, although the needed nodes ran and no fault cut them off';

export const learnedViolations: readonly Case[] = [
  {
    property: 'validity',
    rule: 'a value is decided that nobody submitted',
    levels: steps,
    text: 'slot 2 contains "x", which no client submitted',
    breaks: (script) => script.decides(2, x, []),
  },
  {
    property: 'validity',
    rule: 'the decided value differs from the submitted one',
    levels: steps,
    text: 'slot 2 contains "x", but the client had submitted "z"',
    breaks: (script) => {
      script.submits(c1, 2, 'z');
      script.decides(2, x, []);
    },
  },
  {
    property: 'executed-once',
    rule: 'a value was decided twice, and a learner prints it twice',
    levels: steps,
    text: 'l1 printed 3 values, but had learned only 2',
    breaks: (script) => script.decides(2, seven, [l1]),
  },
  {
    property: 'executed-once',
    rule: 'a learner repeats a line that it had printed',
    levels: steps,
    text: 'l1 had printed 2 lines, but then started printing again from line 1',
    breaks: (script) => script.acts(l1, { type: 'chat-log', from: 0, lines: ['7'] }),
  },
  {
    property: 'executed-once',
    rule: 'a learner prints a line that differs from the log',
    levels: steps,
    text: 'l1 printed "7" as line 3, but according to the decided log, that line should be "x"',
    breaks: (script) => {
      script.submits(c1, 2, 'x');
      script.decides(2, x, []);
      script.acts(l1, ...script.learned(l1, 2, x, ['7']));
    },
  },
  {
    property: 'acknowledged-not-lost',
    rule: 'a value is acknowledged although it is not decided',
    levels: steps,
    text: 'c1 was told that "x" is decided, but no slot of the log contains this value',
    breaks: (script) => {
      script.submits(c1, 2, 'x');
      script.votes(a1, script.proposesIn('1.21', 2, x));
      script.acknowledges(c1, 2);
    },
  },
  {
    property: 'same-order',
    rule: 'two learners print two lines in different orders',
    levels: steps,
    text: 'l2 printed "y" as line 3, but l1 printed "x"',
    breaks: (script) => {
      script.submits(c1, 2, 'x');
      script.submits(c2, 2, 'y');
      script.decides(2, `${x}${y}`, [l1]);
      script.acts(l2, ...script.learned(l2, 2, `${x}${y}`, ['y', 'x']));
    },
  },
  {
    property: 'only-proposed',
    rule: 'a learner prints a value that no client submitted',
    levels: steps,
    text: 'l2 printed "q" as line 3, but no client submitted this value',
    breaks: (script) => {
      script.submits(c1, 2, 'x');
      script.decides(2, x, [l1]);
      script.acts(l2, ...script.learned(l2, 2, x, ['q']));
    },
  },
  {
    property: 'all-learned',
    rule: 'a learner skips a value of a slot',
    levels: steps,
    text: 'l2 finished slot 2 without printing "x", which that slot holds. In all, l2 printed 2 of 3 values',
    breaks: (script) => {
      script.submits(c1, 2, 'x');
      script.decides(2, x, [l1]);
      script.acts(l2, ...script.learned(l2, 2, x, []));
    },
  },
  {
    property: 'progress',
    rule: 'a lagging learner never catches up, although there are no faults',
    levels: steps,
    text: `l2 waits for the decision of slot 2, ${stalled}`,
    breaks: (script) => {
      script.submits(c1, 2, 'x');
      script.decides(2, x, [l1]);
      script.acknowledges(c1, 2);
      waits(script, 31_000);
    },
  },
  {
    property: 'progress',
    rule: 'a client never gets an answer',
    levels: steps,
    text: `c1 waits for an answer, ${stalled}`,
    breaks: (script) => {
      script.submits(c1, 2, 'x');
      waits(script, 31_000);
    },
  },
];
