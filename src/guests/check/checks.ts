/**
 * What other people's programs give to the checker. We do not know their protocol, so we cannot tell what blocks them,
 * or why they chose a value.
 */
import type { ProtocolChecks } from '../../checker/protocol-checks.js';
import { settingsOf } from '../../paxos/layout.js';
import { asHostedSettings } from '../../schema/hosted-settings.js';
import { OwnProtocolChecker } from '../../protocols/own/check/own-protocol-checker.js';
import { HostedAnswerTracker } from './answered.js';
import { CourseRunChecker } from './course/course-checker.js';
import { HostedRunChecker } from './hosted-checker.js';

export const guestsChecks: ProtocolChecks = {
  createChecker(violations, { preset: { configuration } }) {
    const guests = settingsOf(configuration, 'guests');
    return guests.workload === 'protocol'
      ? new OwnProtocolChecker(violations)
      : new HostedRunChecker(violations, asHostedSettings(guests));
  },
  createAnswerTracker: () => new HostedAnswerTracker(),
};

export const courseChecks: ProtocolChecks = {
  createChecker: (violations, { preset }) =>
    new CourseRunChecker(violations, settingsOf(preset.configuration, 'course')),
};
