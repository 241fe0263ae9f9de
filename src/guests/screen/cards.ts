/** The pictures of other people's programs: hosted nodes, and the programs of a course. */
import type { Picture } from '../../tui/picture/model.js';
import { broadcastGroups, checkCaptions, printedValues } from '../../tui/picture/output-cards.js';
import { plainPicture, programContent, programMessageLabel } from '../../tui/picture/plain-picture.js';
import type { RunFacts } from '../../tui/state/facts.js';

export const hostedPicture = (facts: RunFacts): Picture => ({
  ...plainPicture(facts),
  cornerText: facts.cluster.preset?.configuration.guests?.workload ?? '',
});

export const coursePicture = (facts: RunFacts): Picture => ({
  groups: broadcastGroups(facts, programContent, programContent),
  log: printedValues(facts),
  captions: checkCaptions(facts),
  cornerText: '',
  labelOf: programMessageLabel,
});
