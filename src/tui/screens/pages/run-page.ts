/** The page about the run itself: its seed, its faults, and the address for a second dashboard. */
import { isOnSteps, type Page, pageRow, type State } from '../../state/state.js';
import { nodesOf, type RunFacts } from '../../state/facts.js';
import { faultRows } from './node-page.js';
import { faultsInForce } from '../../state/faults-in-force.js';
import { formatThousands, shellQuoted } from '../../../views/words/words.js';
import { headlineOf } from '../../picture/headline.js';
import { paces } from '../../../faults/pace.js';
import { ownCommand } from '../../../system/own-command.js';
import {
  endingSoFar,
  endTexts,
  isNarrated,
  type NarratedFacts,
  plannedEntries,
  remarksSoFar,
} from '../../state/narration-text.js';

export function runPage(state: State, facts: RunFacts): Page {
  const { cluster, mayControl, kind } = facts;
  const { preset, url } = cluster;
  const rights = accessRightsText(isOnSteps(state) ? 'simulated' : kind, mayControl);
  const attach =
    // No seed leads to a run that began with recorded steps.
    kind === 'simulated' && !state.hasLeftSteps
      ? [
          pageRow(
            'to repeat',
            `${ownCommand} ${shellQuoted([preset?.name ?? '', ...state.presetArguments])} --sim ` +
              `--seed ${preset?.seed ?? ''} --pace ${preset?.pace ?? ''}`,
          ),
        ]
      : url === null
        ? [pageRow('address', 'none: other terminals cannot connect to this run')]
        : [
            pageRow('to watch', 'run this command in another terminal (read-only):'),
            pageRow(null, `${ownCommand} attach '${url}'`),
          ];
  if (preset === null) return { title: 'This run', rows: [pageRow('your access', rights), ...attach] };
  const { expect } = preset;
  const { assumptions, leftAssumptions } = facts.verdict;
  const { trouble } = headlineOf(facts);
  return {
    title: `This run: ${preset.name}`,
    rows: [
      ...(trouble === null ? [] : [pageRow('now', trouble)]),
      pageRow('title', preset.title),
      ...(facts.narration?.teaches === null ? [] : [pageRow('teaches', preset.teaches)]),
      ...(isNarrated(facts) ? narrationPageRows(facts) : []),
      pageRow('your access', rights),
      ...attach,
      pageRow('cluster', cluster.clusterId),
      pageRow('seed', String(preset.seed)),
      pageRow('storage', preset.storage),
      pageRow('events', eventCountText(facts)),
      pageRow('expected', `${expectedOutcomeTexts[expect.outcome]} within ${limitText(expect.withinMs, facts)}`),
      ...(assumptions === undefined ? [] : [pageRow('assumed', assumptions.join(', '))]),
      ...(leftAssumptions === undefined ? [] : [pageRow('', leftAssumptions)]),
      ...facts.verdict.unknown.map((reason, index) => pageRow(index === 0 ? 'unknown' : '', reason)),
      ...checkedPropertyRows(facts),
      ...(facts.verdict.limits ?? []).map((limit) => pageRow('note', limit)),
      ...faultRows(faultsInForce(facts), facts, nodesOf(facts)),
      ...plannedEntries(facts).map(({ when, command }, index) =>
        pageRow(index === 0 ? 'planned' : '', `${command}, ${when}`),
      ),
    ],
  };
}

/** Lists which safety properties were checked and which were not. Returns no rows if all were checked. */
function checkedPropertyRows({ verdict: { checked, notChecked }, cluster: { preset } }: RunFacts): Page['rows'] {
  if (notChecked.length === 0) return [];
  const level = preset?.trace ?? 'steps';
  if (checked.length === 0 && level === 'steps') return [pageRow('checked', 'nothing yet')];
  const names = notChecked.map((name) => (name === 'bank-total' ? `${name} (only for the application "bank")` : name));
  const why =
    level !== 'steps'
      ? '. These checks need a record of every step of every node. To record that, start the run with --set ' +
        'trace=steps.'
      : notChecked.some((name) => name !== 'bank-total')
        ? '. The replicas run a custom application, so the checker cannot tell which results are correct.'
        : '';
  return [
    pageRow(
      'checked',
      checked.length === 0
        ? level === 'counters'
          ? `no properties: the setting "trace=${level}" records too few details of this run`
          : 'nothing yet'
        : `${checked.length} properties; press ? to read what they mean`,
    ),
    pageRow('not checked', `${names.join(', ')}${why}`),
  ];
}

function eventCountText({ events }: RunFacts): string {
  if (events.discarded === 0) return `${formatThousands(events.total)} in total; you can go back to any event`;
  const discarded = formatThousands(events.discarded);
  return (
    `${formatThousands(events.total)} in total. The first ${discarded} events are no longer in memory, so you ` +
    'cannot go back to them'
  );
}

function accessRightsText(kind: RunFacts['kind'], mayControl: boolean): string {
  if (kind === 'recorded') return 'you are watching a recording';
  if (kind === 'simulated') return 'you can watch and control this simulation';
  return mayControl ? 'you can watch and control the run' : 'you can watch the run, but not control it';
}

const expectedOutcomeTexts = {
  decided: 'a value is decided',
  undecided: 'nothing is decided',
  answered: 'every request is answered',
  available: 'every request is answered, even if faults keep replicas behind,',
  learned: 'every value is learned',
};

/** Formats a time limit in seconds. In slow motion, the limit grows by the slow-motion factor. */
function limitText(limitMs: number, { cluster: { pace } }: RunFacts): string {
  return `${(limitMs * paces[pace].timeScale) / 1_000} s`;
}

/** The whole of each text that the rows above the keys may have had to cut. */
function narrationPageRows(facts: NarratedFacts): Page['rows'] {
  const { narration } = facts;
  const ending = endingSoFar(facts);
  const captions = remarksSoFar(facts).filter(({ number }) => number > 0);
  return [
    ...captions.map(({ number, text }) => pageRow(`caption ${number}`, text)),
    ...(ending?.type === 'outcome' ? [pageRow('end', endTexts(ending, narration).join(' '))] : []),
  ];
}
