/** The kinds of claims about votes, promises and decisions: how each reads, and when it is true. */
import type { Deed, HeardPromise, Recount, Subject, Tally } from './recount.js';

/** What a sentence says, by the blanks of its form. */
export type Claim = Subject & {
  readonly nodes: readonly string[];
  readonly other: string | undefined;
  readonly count: number;
  readonly needed: number;
};

export type ClaimKind = {
  /** Regular expressions with the `blanks` of `read-claims.ts`. */
  readonly forms: readonly string[];
  holds(claim: Claim, recount: Recount): boolean;
};

export const claimKinds = {
  'a value is chosen': {
    forms: [
      '^CHOSEN <value>  ',
      '^[A-Z ]+  chosen: <value>',
      '^(?:The value )?<value> (?:is CHOSEN|was chosen|were chosen together)(?: in (?:decree|slot) <slot>)?',
      '^slot <slot> is CHOSEN: <nodes> accepted <value>',
      '(?:sees|learns) that <value> is (?:chosen|decided)',
      'learns the decision: <value>',
      '^Why <value> was chosen',
      '(?:although|but|because) <value> was chosen',
    ],
    holds: isChosen,
  },
  'two values are chosen': {
    forms: [
      '^Why <value> and <other> were both chosen',
      'two different values are chosen in slot <slot>: <value> and <other>',
      'two different values, <value> and <other>, are chosen in decree <slot>',
    ],
    holds: (claim, recount) => isChosen(claim, recount) && isChosen({ ...claim, value: claim.other }, recount),
  },
  'a value is decided': {
    forms: ['^DECIDED <value>  ', '^Why <value> was decided', '<value> is (?:taken as )?decided, and all'],
    holds: ({ slot, value }, recount) => recount.about(recount.decisions, { slot, value }).length > 0,
  },
  'two values are decided': {
    forms: ['two different values, <value> and <other>, are decided in decree <slot>'],
    holds: ({ slot, value, other }, recount) =>
      [value, other].every((each) => recount.about(recount.decisions, { slot, value: each }).length > 0),
  },
  'these votes have chosen a value': {
    forms: [
      '<value> is (?:CHOSEN|chosen|decided)(?: in decree <slot>)?: <nodes> accepted it in ballot <ballot>',
      'slot <slot> is CHOSEN: <nodes> accepted <value> in ballot <ballot>',
      'slots <slot>-\\d+ are CHOSEN: <nodes> accepted them in ballot <ballot>',
    ],
    holds: (claim, recount) =>
      recount.about(recount.votes, { ...claim, node: undefined }).some((vote) => {
        const named = recount.votesFor(vote).filter(({ node }) => claim.nodes.includes(node));
        return (
          claim.nodes.every((each) => named.some(({ node }) => node === each)) &&
          recount.isQuorum(named, 'phase2', vote.slot)
        );
      }),
  },
  'these nodes have voted for a value': {
    forms: [
      '<nodes> (?:accepts|accepted|had accepted|votes? for|has voted for) <value>(?: (?:for|in) slot <slot>)?(?: in (?:ballot )?<ballot>)?',
      'decides <value> for slot <slot>; votes: <nodes>',
      '<nodes> (?:promises (?:its own )?(?:ballot )?\\S+, and )?reports its vote (?:in slot <slot> )?for <value>(?: in ballot <ballot>)?',
    ],
    holds: (claim, recount) => claim.nodes.every((node) => recount.about(recount.votes, { ...claim, node }).length > 0),
  },
  'these nodes have not voted for a value': {
    forms: [
      '<nodes> (?:did not accept|ha(?:s|ve) not yet accepted) the value in ballot <ballot>',
      '<nodes> rejects <value> in ballot <ballot>, and yet replies',
    ],
    holds: (claim, recount) =>
      claim.nodes.every((node) => recount.about(recount.votes, { ...claim, node }).length === 0),
  },
  'a value has so many votes': {
    forms: [
      '<nodes> votes? for <value>, which has <count> of the <needed> votes',
      'in ballot <ballot>\\. A quorum needs <needed> votes in that ballot, but only <count> of \\d+ acceptors accepted',
    ],
    holds: (claim, recount) =>
      recount
        .about(recount.votes, { ...claim, node: claim.nodes[0] })
        .some((vote) => isTally(claim, recount.tallies(recount.votesFor(vote), 'phase2', vote.slot))),
  },
  'a node has decided with so few votes': {
    forms: [
      '<nodes> takes? <value> as (?:chosen|decided)(?: (?:for|in) slot <slot>)?[^.·]*?with <count> of the <needed> votes',
    ],
    holds: (claim, recount) =>
      claim.nodes.every((node) =>
        recount
          .about(recount.decisions, { ...claim, node })
          .some((decision) => isTally(claim, recount.tallies(votesBehind(decision, recount), 'phase2', decision.slot))),
      ),
  },
  'a value had so few votes when a node decided': {
    forms: ['<node> treats <value> as chosen in ballot <ballot>, but (?:only )?<count> acceptors? accepted it'],
    holds: (claim, recount) =>
      recount
        .about(recount.decisions, claim)
        .some(
          (decision) =>
            recount.votesFor(decision).filter(({ event }) => event <= decision.event).length === claim.count,
        ),
  },
  'a value has no vote': {
    forms: ['No acceptor is known to have voted for this value in ballot <ballot>'],
    holds: (claim, recount) => recount.about(recount.votes, claim).length === 0,
  },
  'a value is not chosen': {
    forms: ['takes? <value> as chosen[^.·]*?but no quorum has voted for it'],
    holds: (claim, recount) => !isChosen(claim, recount),
  },
  'a node has proposed with so few promises': {
    forms: ['<node> proposes <value>(?: in ballot <ballot>)?, with <count> of the <needed> promises'],
    holds: (claim, recount) =>
      recount
        .about(recount.proposals, claim)
        .some((proposal) =>
          isTally(claim, recount.tallies(promisers(promisesBehind(proposal, recount)), 'phase1', proposal.slot)),
        ),
  },
  'a node has counted a quorum of votes': {
    forms: [
      '<nodes> counts? a quorum of votes(?: for slot <slot>)?',
      '<nodes> learned the value by counting a quorum of votes',
    ],
    holds: (claim, recount) =>
      claim.nodes.every((node) =>
        recount
          .about(recount.decisions, { ...claim, node })
          .some((decision) => recount.isQuorum(votesBehind(decision, recount), 'phase2', decision.slot)),
      ),
  },
  'these nodes have promised a ballot': {
    forms: [
      '<node> leads with ballot <ballot>; promises: <nodes>',
      '<node> starts to lead with <ballot>: <nodes> promised it',
    ],
    holds: (claim, recount) =>
      claim.nodes.every((node) => promisesTo(claim, recount).some(({ from }) => from === node)),
  },
  'a node has a quorum of promises': {
    forms: [
      '<node> has a quorum of promises for ballot <ballot> \\(from <nodes>\\)',
      '<node> wins ballot <ballot>: <nodes> promised it',
    ],
    holds(claim, recount) {
      const named = promisers(promisesTo(claim, recount)).filter(({ node }) => claim.nodes.includes(node));
      return (
        claim.nodes.every((each) => named.some(({ node }) => node === each)) &&
        recount.isQuorum(named, 'phase1', undefined)
      );
    },
  },
  'a node must propose a value': {
    forms: [
      '<node> must propose <value>(?: again)?(?: (?:for|in) slot <slot>)?',
      '^Ballot <ballot>.* So <node> (?:proposed|had to propose) <value>',
    ],
    holds: (claim, recount) =>
      recount.about(recount.proposals, { ...claim, value: undefined }).some((proposal) => {
        const reports = reportsBehind(proposal, recount);
        const highest = reports.filter(({ rank }) => reports.every((other) => other.rank <= rank));
        return highest.length > 0 && recount.about(highest, { value: claim.value }).length === highest.length;
      }),
  },
  'no promise has reported a vote': {
    forms: [
      '<node> proposes <value>: no promise has reported a vote',
      'for ballot <ballot> .*No promise reports a vote, so <node> proposes',
      '^Ballot <ballot>.*No promise reported a vote',
    ],
    holds: (claim, recount) =>
      recount.about(recount.proposals, claim).some((proposal) => reportsBehind(proposal, recount).length === 0),
  },
  'a promise has reported a vote': {
    forms: ['<nodes> report(?:s|ed) a vote for <value>(?: in ballot <ballot>)?'],
    holds(claim, recount) {
      // A crash may have lost the record of the sender's step.
      const reports = [...recount.reports, ...recount.heardPromises.flatMap((promise) => promise.reports)];
      return claim.nodes.every((node) => recount.about(reports, { ...claim, node }).length > 0);
    },
  },
  'nobody knows the value': {
    forms: [
      '^CHOSEN <value>  .*nobody knows yet',
      '^<value> is CHOSEN(?: in decree <slot>)?:.*No node knows this yet',
      'No node has learned the value yet',
    ],
    holds: (claim, recount) => knowers(claim, recount).length === 0,
  },
  'only these nodes know the value': {
    forms: ['^DECIDED <value>  .*only <nodes> knows?'],
    holds: (claim, recount) =>
      haveDecided(claim, recount) && knowers(claim, recount).every((node) => claim.nodes.includes(node)),
  },
  'these nodes have decided a value': {
    forms: [
      '(?<=^|but |and |expected: )<nodes> ha(?:s|ve) <value>(?=, but|, and|$)',
      '<nodes> takes? <value> as (?:chosen|decided)(?: (?:for|in) slot <slot>)?',
    ],
    holds: haveDecided,
  },
  'these nodes have learned the value': {
    forms: ['<nodes> learned the value'],
    holds: (claim, recount) => isChosen(claim, recount) && haveDecided(claim, recount),
  },
  'all learners and clients know the value': {
    forms: [
      '^DECIDED <value>  .*all learners and clients know',
      '<value> is (?:taken as )?decided, and all \\d+ running learners and clients have learned it',
    ],
    holds: (claim, recount) =>
      audience(recount).every((node) => !recount.lives.get(node)?.isRunning || knowers(claim, recount).includes(node)),
  },
  'so many learners and clients know the value': {
    forms: [
      '^DECIDED <value>  .*?<count> of \\d+ learners and clients know',
      '<count> of the \\d+ running learners and clients knows? the decision',
    ],
    // The second row also counts those that are down.
    holds(claim, recount) {
      const decisions = recount.about(recount.decisions, claim).filter(({ node }) => audience(recount).includes(node));
      const running = decisions.filter(({ node }) => knowers(claim, recount).includes(node));
      const sizeOf = (deeds: readonly Deed[], field: 'node' | 'value') =>
        new Set(deeds.map((deed) => deed[field])).size;
      const isInRange = sizeOf(running, 'node') <= claim.count && claim.count <= sizeOf(decisions, 'node');
      return isInRange && sizeOf(running, 'value') <= 1;
    },
  },
} satisfies { readonly [kind: string]: ClaimKind };

function isChosen({ slot, value }: Subject, recount: Recount): boolean {
  return recount.about(recount.votes, { slot, value }).some((vote) => recount.isChosen(vote));
}

function haveDecided(claim: Claim, recount: Recount): boolean {
  return claim.nodes.every((node) => recount.about(recount.decisions, { ...claim, node }).length > 0);
}

/** The votes for a decision's proposal that its process had by then: its own, and those that it had received. */
const votesBehind = (decision: Deed, recount: Recount): readonly Deed[] =>
  recount
    .votesFor(decision)
    .filter((vote) =>
      vote.node === decision.node
        ? vote.event <= decision.event
        : recount.heardVotes.some(
            ({ event, node, incarnation, from, slot, ballot }) =>
              event <= decision.event &&
              node === decision.node &&
              incarnation === decision.incarnation &&
              from === vote.node &&
              slot === vote.slot &&
              ballot === vote.ballot,
          ),
    );

const promisesTo = ({ node, slot, ballot }: Subject, { heardPromises }: Recount) =>
  heardPromises.filter(
    (each) => each.node === node && each.ballot === ballot && (each.slot ?? slot) === (slot ?? each.slot),
  );

/** The senders of the promises of which all parts have arrived. */
const promisers = (promises: readonly HeardPromise[]) =>
  promises
    .filter(
      ({ from, parts }) => new Set(promises.filter((each) => each.from === from).map(({ part }) => part)).size >= parts,
    )
    .map(({ from, disk }) => ({ node: from, disk }));

/** The promises for a proposal's ballot that its process had received by then. */
const promisesBehind = (proposal: Deed, recount: Recount): readonly HeardPromise[] =>
  promisesTo(proposal, recount).filter(
    ({ event, incarnation }) => event <= proposal.event && incarnation === proposal.incarnation,
  );

const reportsBehind = (proposal: Deed, recount: Recount): readonly Deed[] =>
  promisesBehind(proposal, recount).flatMap(({ reports }) => reports.filter(({ slot }) => slot === proposal.slot));

const isTally = (claim: Claim, tallies: readonly Tally[]): boolean =>
  tallies.some(({ count, needed }) => count === claim.count && needed === claim.needed);

const audience = ({ layout, label }: Recount): readonly string[] => [...layout.learners, ...layout.clients].map(label);

/** The running nodes that have decided the value since their start. */
const knowers = ({ slot, value }: Subject, recount: Recount): readonly string[] =>
  recount
    .about(recount.decisions, { slot, value })
    .filter(({ node, incarnation }) => {
      const life = recount.lives.get(node);
      return life?.isRunning === true && life.incarnation === incarnation;
    })
    .map(({ node }) => node);
