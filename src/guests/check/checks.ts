/**
 * What other people's programs give to the checker. We do not know their protocol, so we cannot tell what blocks them,
 * or why they chose a value.
 */
import type { ProtocolChecks } from '../../checker/protocol-checks.js';
import { settingsOf } from '../../paxos/layout.js';
import { asHostedSettings } from '../../schema/hosted-settings.js';
import { HostedAnswerTracker } from './answered.js';
import { CourseRunChecker } from './course/course-checker.js';
import { HostedRunChecker } from './hosted-checker.js';
import { coursePropertySentences, hostedPropertySentences } from './property-sentences.js';

export const guestsChecks: ProtocolChecks = {
  properties: hostedPropertySentences,
  createChecker: (violations, { preset }) =>
    new HostedRunChecker(violations, asHostedSettings(settingsOf(preset.configuration, 'guests'))),
  createAnswerTracker: () => new HostedAnswerTracker(),
};

export const courseChecks: ProtocolChecks = {
  properties: coursePropertySentences,
  createChecker: (violations, { preset }) =>
    new CourseRunChecker(violations, settingsOf(preset.configuration, 'course')),
};
