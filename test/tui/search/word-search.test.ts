/** The search on the home screen. The first result answers the question that a student types. */
import { expect, test } from 'vitest';
import { loadAllEntries } from '../../../src/cli/dashboard/home-entries.js';
import { installationAt } from '../../../src/cli/on-computer.js';
import { listPresets } from '../../../src/preset/list.js';
import { chosenEntry, createHome, searchHome, withHomeEntries, withHomeFilter } from '../../../src/tui/state/menu.js';
import { glossary } from '../../../src/views/words/glossary.js';
import { termsIn, wordsIn } from '../../../src/tui/search/terms.js';
import { createSearch } from '../../../src/tui/search/word-search.js';

const installation = installationAt(new URL('../../../src/main.tsx', import.meta.url).href);
const home = withHomeEntries(
  createHome([]),
  await loadAllEntries(await listPresets(installation.presetsFolder), installation),
);

test.each([
  ['what is paxos', 'What is Paxos for, and what does it guarantee?'],
  ['what is a ballot', 'What does "ballot" mean?'],
  ['why three phases or two', 'Why are there two phases? Why not propose at once?'],
  ['what does a learner do', 'What does "learner" mean?'],
  ['majority', 'What does "quorum, majority" mean?'],
  ['why not wait for all', 'Why is a majority enough? Why not wait for all?'],
  ['how many nodes can fail', 'How many crashes does it survive?'],
  ['why odd number of nodes', 'There are four acceptors. Are two of them enough?'],
  ['is it better to have more servers', 'How many servers do I need?'],
  ['why not 4 servers instead of 3', 'There are four acceptors. Are two of them enough?'],
  ['how many servers should I use', 'How many servers do I need?'],
  ['does it get slower with more servers', 'How many servers do I need?'],
  ['raft', 'How does Paxos differ from Raft?'],
  ['byzantine', 'Does it protect against hackers or servers that lie?'],
  ['can a duel last for ever', 'Two proposers stop each other. Can that last for ever?'],
  ['livelock', 'Two proposers stop each other. Can that last for ever?'],
  ['does paxos need a leader', 'Does Paxos need a leader?'],
  ['what if the leader dies', 'What happens if the leader crashes?'],
  ['how is the leader elected', 'How is a new leader elected?'],
  ['who is the leader', 'How is a new leader elected?'],
  ['how is the leader chosen', 'How is a new leader elected?'],
  ['two leaders', 'Can there be two leaders?'],
  ['split brain', 'The network splits in two. Which side goes on?'],
  ['how does a replica that was down catch up', 'A replica was down. How does it catch up?'],
  ['read', 'May a follower answer a read?'],
  ['follower', 'What does "replica, follower" mean?'],
  ['what is a replica', 'What does "replica, follower" mean?'],
  ['heartbeat', 'What does "heartbeat" mean?'],
  ['what is a log', 'What does "log" mean?'],
  ['what is a node', 'What does "node" mean?'],
  ['vote', 'What does "vote" mean?'],
  ['pre-vote', 'What does "pre-vote" mean?'],
  ['what if two commands come at once', 'Two commands come at once. Which one is first?'],
  ['messages twice', 'The same message arrives twice. Does it count twice?'],
  ['messages in another order', 'Messages arrive out of order. Is that safe?'],
  [
    'may an accept be sent again after a timeout, without a new prepare?',
    'May a proposer resend an accept without a new prepare?',
  ],
  ['packet loss', 'A message is lost. Does anything go wrong?'],
  ['why is a promise written to disk', 'Why does a node write to its disk before it answers?'],
  ['difference between chosen and learned', 'When is a value chosen, and when is it learned?'],
  ['is Paxos finished only once the learners are told', 'When is a value chosen, and when is it learned?'],
  ['is consensus complete when the learners have been informed', 'When is a value chosen, and when is it learned?'],
  ['is paxos done before learners know', 'When is a value chosen, and when is it learned?'],
  ['who tells the learners', 'Who tells the others what was decided?'],
  ['does paxos always finish', 'Two proposers stop each other. Can that last for ever?'],
  ['what if all nodes restart', 'All nodes crash and restart. Is anything lost?'],
  ['crash', 'How many crashes does it survive?'],
  ['how do members change', 'How do the members change, and when does that take effect?'],
  ['remove a node', 'How do I add or replace a server?'],
  ['what is a hole in the log', 'What is a hole in the log, and who fills it?'],
  ['exactly once', 'My command was sent twice. Why is it executed once?'],
  ['can a restarted proposer reuse its ballot', 'A proposer restarts. May it use its old ballot again?'],
  ['clock', 'Does Paxos need exact clocks?'],
  ['term', 'What does "ballot" mean?'],
  ['what is consensus', 'What does "consensus" mean?'],
  ['is Paxos the same as a vote', 'Is Paxos the same as a vote?'],
  ['how many servers do I need', 'How many servers do I need?'],
  ['does a slow server slow down everyone', 'Does one slow server slow down everyone?'],
  ['who decides who the leader is', 'How is a new leader elected?'],
  ['what if two leaders exist', 'Can there be two leaders?'],
  ['can data be lost', 'Can data be lost?'],
  ['is Paxos used anywhere', 'Is Paxos used anywhere?'],
  ['who uses Paxos', 'Is Paxos used anywhere?'],
  ['how is it different from Raft', 'How does Paxos differ from Raft?'],
  ['how is it different from two-phase commit', 'How does Paxos differ from two-phase commit?'],
  ['how is it different from a backup copy', 'How does Paxos differ from a backup copy?'],
  ['what if the network splits in half', 'The network splits in two. Which side goes on?'],
  ['what if messages arrive twice', 'The same message arrives twice. Does it count twice?'],
  ['what if messages arrive in the wrong order', 'Messages arrive out of order. Is that safe?'],
  ['does it protect against hackers', 'Does it protect against hackers or servers that lie?'],
  ['what about lying servers', 'Does it protect against hackers or servers that lie?'],
  ['why is one server not enough', 'Why is one server not enough?'],
  ['how is a whole list of commands agreed on', 'How do servers agree on a whole list of commands?'],
  ['how do they agree on more than one value', 'How do servers agree on a whole list of commands?'],
  ['can a request be cancelled', 'Can a request be cancelled?'],
  ['can I undo a value that was chosen', 'Can a request be cancelled?'],
  ['what happens when a disk is full', 'What happens if a disk is full?'],
  ['what if the servers are far apart', 'The servers are far apart. How slow is it?'],
  ['what if servers are on different continents', 'The servers are far apart. How slow is it?'],
  ['how long does a decision take', 'How many messages does a decision take?'],
  ['when are old commands deleted', 'When are old commands deleted?'],
  ['does the log grow forever', 'When are old commands deleted?'],
  ['what does a client do that gets no answer', 'A client gets no answer. What does it do?'],
  ['how do I know my write was saved', 'Can data be lost?'],
  ['what does a proposer do', 'What does "proposer" mean?'],
  ['why must it be an odd number of servers', 'There are four acceptors. Are two of them enough?'],
  ['can I add a server while it is running', 'A replica joins. When may it vote?'],
  ['what happens if a server dies', 'How many crashes does it survive?'],
  ['what if all servers die', 'All nodes crash and restart. Is anything lost?'],
  ['can it get stuck forever', 'Two proposers stop each other. Can that last for ever?'],
  ['why does it need two rounds', 'Why are there two phases? Why not propose at once?'],
  ['why is it called Paxos', 'What does "Paxos" mean?'],
  ['who invented Paxos', 'Who invented Paxos, and when?'],
  ['is it fast', 'How many messages does a decision take?'],
  ['how many messages are sent', 'How many messages does a decision take?'],
  ['is Paxos a database', 'Is Paxos a database?'],
  ['do I have to write to the leader', 'Must I send my command to the leader?'],
  ['can I read from any server', 'May a follower answer a read?'],
  ['do all servers have the same data', 'Do all servers have the same data?'],
  ['what happens when the dead server comes back', 'A computer crashes and comes back. What then?'],
  ['how does a server know that another one is dead', 'How does a server know that another one is dead?'],
  ['what if the leader is just slow', 'Does one slow server slow down everyone?'],
  ['does everyone have to agree', 'Why is a majority enough? Why not wait for all?'],
  ['what if nobody gets a majority', 'What if nobody gets a majority, as in a tie?'],
  ['what if it is a tie', 'What if nobody gets a majority, as in a tie?'],
  ['can a server change its mind', 'May an acceptor change its vote?'],
  ['who can propose a value', 'What do proposers, acceptors and learners do?'],
  ['who is the client', 'What does "client" mean?'],
  ['what does it mean that a value is chosen', 'When is a value chosen, and when is it learned?'],
  ['what is a state machine', 'What does "state machine" mean?'],
  ['when should I not use Paxos', 'When is Paxos the wrong tool?'],
  ['what is the difference between Paxos and Multi-Paxos', 'How do servers agree on a whole list of commands?'],
  ['what is the CAP theorem', 'The network splits in two. Which side goes on?'],
  ['do the servers need the same clock', 'Does Paxos need exact clocks?'],
  ['why not just let one server decide', 'Why is one server not enough?'],
  [
    'what happens if the proposer crashes after sending prepare',
    'A proposer crashes halfway. What happens to its value?',
  ],
  ["what happens to the loser's value", 'Two proposers want different values. Who wins?'],
  ['can two different values be chosen', 'Can a chosen value ever change?'],
  ['how do the others find out about the decision', 'Who tells the others what was decided?'],
  [
    'is a majority of all servers or of the living ones needed',
    'Is it a majority of all servers, even the crashed ones?',
  ],
  ['what if the majority is wrong', 'Is Paxos the same as a vote?'],
  ['what if the client crashes', 'Can a request be cancelled?'],
  ['does each server store everything', 'Does each server store all data? Does Paxos scale?'],
  ['can I use two servers', 'How many servers do I need?'],
  ['how does Paxos scale to many servers', 'Does each server store all data? Does Paxos scale?'],
  ['is my data encrypted', 'Does it protect against hackers or servers that lie?'],
  ['does blockchain use Paxos', 'Does it protect against hackers or servers that lie?'],
  ['what happens during an election', 'How is a new leader elected?'],
  ['how is a lost message noticed', 'A message is lost. Does anything go wrong?'],
  ['what is a snapshot', 'What does "snapshot" mean?'],
  ['why do we need paxos', 'What is Paxos for, and what does it guarantee?'],
  ['why not use a single computer', 'Why is one server not enough?'],
  ['what is the point of ballots', 'What are ballots for?'],
  ['what if my computer loses power', 'All nodes crash and restart. Is anything lost?'],
  ['how does a new server get the old data', 'A replica was down. How does it catch up?'],
  ['what happens when the internet connection breaks', 'The network splits in two. Which side goes on?'],
  ['are commands executed in the order I sent them', 'May a later command overtake an earlier one?'],
  ['can a client ask the wrong server', 'Must I send my command to the leader?'],
  ['how long is the system down when the leader crashes', 'What happens if the leader crashes?'],
  ['can I delete a value', 'Can a request be cancelled?'],
  ['what is a learner for', 'What does "learner" mean?'],
  ['how does a server know it is the leader', 'How is a new leader elected?'],
  ['what does a server write to its disk', 'Why does a node write to its disk before it answers?'],
  ['what is the algorithm step by step', 'How does Paxos work, step by step?'],
  ['explain paxos in one sentence', 'How does Paxos work, step by step?'],
  ['can I see an example', 'How does Paxos work, step by step?'],
  ['what are the four messages', 'How does Paxos work, step by step?'],
  ['how do the servers talk to each other', 'How does Paxos work, step by step?'],
  ["why can't the client just write to all servers", 'Why not simply write to all servers?'],
  ['what is a round', 'What does "round" mean?'],
  ['what is a cluster', 'What does "cluster" mean?'],
  ['what does linearizable mean', 'What does "linearizable" mean?'],
  ['how many votes are needed with 5 servers', 'What does "quorum, majority" mean?'],
  ["what's the difference between a proposer and a leader", 'What does "leader" mean?'],
  ["what's the difference between a ballot and a slot", 'What does "slot" mean?'],
  ['what if 3 of 5 fail', 'Two of three acceptors die. What happens?'],
  ['what happens if I unplug one server', 'How many crashes does it survive?'],
  ['what if the majority crashes', 'Two of three acceptors die. What happens?'],
  ['what if they never agree', 'Two proposers stop each other. Can that last for ever?'],
  ['does it still work if the boss server breaks', 'Is the leader a bottleneck or a weak point?'],
  ['can the number of servers change', 'How do the members change, and when does that take effect?'],
  ['how is paxos different from simple majority voting', 'Is Paxos the same as a vote?'],
  ['how does it know which information is newest', 'Two promises report different values. Which one is taken?'],
  ['can a server refuse a request', 'An acceptor rejects a proposal. Does its answer count?'],
  ['how do I know that everybody has the same value', 'Do all servers have the same data?'],
  ['where is the data stored', 'Does each server store all data? Does Paxos scale?'],
  ['why not give the leader all power', 'Why is one server not enough?'],
  ['does the proposer vote', 'What do proposers, acceptors and learners do?'],
  ["why can't an acceptor accept just the first value it sees", 'May an acceptor change its vote?'],
  ['what is stored on disk', 'What does a node store on its disk?'],
  ['what does a new leader do first', 'The leader crashes. What happens to its last commands?'],
  ['what if a leader is paused', 'A leader that was paused'],
  ['what does 1.p0 mean', 'What does "ballot" mean?'],
  ['what is r0', 'What does "p0 a3 l7 r0 c5" mean?'],
  ['what does VIOLATED mean', 'What does "violated" mean?'],
  ['what exactly does an acceptor promise', 'What does an acceptor promise?'],
  ['can it go on forever', 'Two proposers stop each other. Can that last for ever?'],
  ['what is the proposal number', 'What does "ballot" mean?'],
  ['difference between proposal number and value', 'What does "value" mean?'],
  ['what is a value', 'What does "value" mean?'],
  ['does anyone use this in real life', 'Is Paxos used anywhere?'],
  ['who takes part and what job does each have', 'What do proposers, acceptors and learners do?'],
  ['two computers suggest different things at once', 'Two proposers want different values. Who wins?'],
  ['how do I start', 'Ten minutes: what Paxos guarantees'],
  [
    'how is this different from postgres primary and replica',
    'How does it differ from a Postgres primary and replica?',
  ],
  ['why not mysql with a master and a slave', 'How does it differ from a Postgres primary and replica?'],
  ['will I see my write if I read from another server', 'Will I see my write if I read from another server?'],
  ['how much slower is a write than with one database', 'How much slower is a write than with one database?'],
  ['my request timed out, did it go through', 'My request timed out. Did it go through?'],
  ['is it safe to retry a request', 'My request timed out. Did it go through?'],
  ['how do I add or replace a server', 'How do I add or replace a server?'],
  [
    'are server, node, replica, acceptor and member the same thing',
    'Are server, node, replica, acceptor and member the same?',
  ],
  ['a computer crashes halfway and comes back', 'A computer crashes and comes back. What then?'],
  ['can I still read when most servers are down', 'Can I still read when most servers are down?'],
  ['does it replace backups', 'How does Paxos differ from a backup copy?'],
  ['why cant we just use timestamps and last write wins', 'Why not let the write with the latest timestamp win?'],
  ['why not just use a lock', 'Why not simply use a lock?'],
  ['is it ACID', 'Does Paxos give me SQL, transactions or ACID?'],
  ['why does it need more than half', 'Why is a majority enough? Why not wait for all?'],
  ['its too fast how do i slow it down', 'What does the screen show, and how do I control a run?'],
  ['we lost 2 of 3 servers for good, how to recover', 'Most servers are lost for good. Can I recover?'],
  ['the leader keeps changing why', 'Why does the leader keep changing?'],
  ['cluster is stuck and nothing gets written', 'The cluster is stuck. What should I check?'],
  ['can there be two leaders at the same time', 'Can there be two leaders?'],
  ['is paxos CP or AP', 'The network splits in two. Which side goes on?'],
  ['what is linearizability', 'What does "linearizable" mean?'],
  ['how to prove that paxos is correct', 'How can one prove that Paxos is correct?'],
  ['why do we need no-ops?', 'What does "no-op" mean?'],
  ['what is a noop', 'What does "no-op" mean?'],
  ['flexible quorums', 'What does "flexible quorums" mean?'],
  ['why a read takes no slot', 'What does "read index" mean?'],
  ['can I remove two members at once', 'What does "membership change" mean?'],
])('%s', (typed, title) => {
  expect(chosenEntry(withHomeFilter(home, typed))?.title).toBe(title);
});

test('the entry of a term refers to a question that demonstrates it', () => {
  expect(chosenEntry(withHomeFilter(home, 'what is a value'))?.teaches[1]).toContain('different values. Who wins?');
});

test('the last word of a search may be incomplete', () => {
  const titles = searchHome(withHomeFilter(home, 'major')).entries.map((entry) => entry.title);
  expect(titles).toContain('Why is a majority enough? Why not wait for all?');
});

test('if nothing fits, the search says so and offers the nearest questions', () => {
  const find = (typed: string) => searchHome(withHomeFilter(home, typed));
  expect(find('does a slow server slow down everyone').match).toBe('close');
  const near = find('what colour is the leader');
  expect(near.match).toBe('near');
  expect(near.entries[0]?.title).toContain('leader');
  const none = find('how do I cook pasta');
  expect(none.match).toBe('none');
  expect(none.entries[0]?.title).toBe('What is Paxos for, and what does it guarantee?');
});

test('the name of a section lists this section in its order', () => {
  const { entries, match } = searchHome(withHomeFilter(home, 'questions'));
  expect(match).toBeNull();
  expect(entries[0]?.title).toBe('What is Paxos for, and what does it guarantee?');
  expect(entries.every(({ section }) => section === 'Questions')).toBe(true);
});

test.each([
  ['ops', 'op'],
  ['copies', 'copy'],
  ['processes', 'process'],
  ['prevotes', 'pre-vote'],
  ['pre-votes', 'prevote'],
])('"%s" finds "%s"', (typed, title) => {
  const items = [{ title }, { title: 'something else' }];
  expect(createSearch(items, (item) => ({ ...item, text: '' }))(`${typed}?`).items).toEqual([{ title }]);
});

test('the scenarios that the glossary names exist', () => {
  const names = home.entries.flatMap(({ section, name }) => (section === 'Scenarios' ? name : []));
  expect(names).toEqual(
    expect.arrayContaining(glossary.flatMap(({ example }) => (typeof example === 'string' ? example : []))),
  );
});

test.each([
  ['What is P2c', 'What is P2c in Paxos Made Simple?'],
  ['what is P2b', 'What are P2, P2a and P2b in Paxos Made Simple?'],
  ['phase 2a', 'What are phase 2a and phase 2b?'],
  ['what does an acceptor send in phase 1b?', 'What are phase 1a and phase 1b?'],
  ['Must phase 2 use the same majority as phase 1', 'Must phase 2 use the same majority as phase 1?'],
  ['who are the priests', 'What are the Synod, priests and ledgers?'],
  ['What is Fast Paxos', 'Which variants of Paxos are not covered here?'],
  ['How does EPaxos order commands', 'Which variants of Paxos are not covered here?'],
])('"%s" finds its answer about the papers', (typed, title) => {
  expect(chosenEntry(withHomeFilter(home, typed))?.title).toBe(title);
});

test.each([
  ['minProposal', 'What are minProposal,'],
  ['when does an acceptor update acceptedValue?', 'What are minProposal,'],
  ['firstUnchosenIndex', 'What are firstUnchosenIndex'],
  ['noMoreAccepted', 'What is noMoreAccepted?'],
  ['why is maxRound persisted', 'What are maxRound,'],
  ['what does the Success RPC do', 'What are the Success RPC'],
  ['what is α', 'What is alpha,'],
  ['WINDOW', 'What is alpha,'],
  ['Ongaro', 'Which words do Ongaro'],
  ['scout', 'What are a scout and a commander?'],
  ['what does a commander do in Paxos Made Moderately Complex', 'What are a scout and a commander?'],
  ['Paxos Made Moderately Complex', 'Which words does Paxos Made'],
  ['A4 in Paxos Made Moderately Complex', 'What are the invariants A1'],
  ['pmax', 'What are a pvalue and pmax?'],
  ['slot_out', 'What are slot_in,'],
  ['what is a slot in the log', 'What does "slot" mean?'],
  ['3 of 5 accepted X, can any server accept Y', '3 of 5 accepted X.'],
  ['is this state reachable', 'Can the acceptors end up'],
  ['how does a new leader fill the gaps', 'How does a new leader fill the log?'],
  ['leader takeover', 'How does a new leader fill the log?'],
])('"%s" finds its answer about the courses', (typed, beginning) => {
  expect(chosenEntry(withHomeFilter(home, typed))?.title.slice(0, beginning.length)).toBe(beginning);
});

test('the words of a name do not find it in another order', () => {
  expect(
    searchHome(withHomeFilter(home, 'is Paxos fast'))
      .entries.map(({ title }) => title)
      .join(),
  ).not.toContain('variants');
});

test('a question with a word that no answer has is no match', () => {
  expect(searchHome(withHomeFilter(home, 'how is a new leader elected in PigPaxos')).match).toBe('near');
});

test.each([
  ['what does qourum mean', 'what does quorum mean'],
  ['what is a balot', 'what is a ballot'],
  ['what is livelok', 'what is livelock'],
  ['why do we need a majorty', 'why do we need a majority'],
  ['what if the leader crahses', 'what if the leader crashes'],
  ['who is the leadr', 'who is the leader'],
])('"%s" finds the same answer as "%s"', (typed, meant) => {
  const answerTo = (text: string) => chosenEntry(withHomeFilter(home, text));
  expect(answerTo(meant)).toBeTruthy();
  expect(answerTo(typed)).toEqual(answerTo(meant));
});

test.each([
  ['why do we need the prepare phase', 'Why are there two phases?'],
  ['in basic Paxos, why are there two phases', 'Why are there two phases?'],
  ['what are the differences between Raft and Multi-Paxos', 'How does Paxos differ from Raft?'],
  ['does prepare contain the value', 'Does a prepare contain the value?'],
  ['can a value be chosen without anyone knowing', 'When is a value chosen,'],
  ['what if two proposers pick the same proposal number', 'Which of two ballots is higher?'],
  ['what if a majority accepted the same value with different proposal numbers', 'May votes of different ballots'],
  ['what happens to a client whose leader died', 'My leader crashed.'],
  ['what is n_p', 'What are n_p, n_a and v_a?'],
  ['may an acceptor forget v_a when it reboots', 'An acceptor restarts. Does it forget'],
  ['what if the acceptor did not save its promise', 'What if a rule were different?'],
  ['What if a proposer took the lowest report?', 'What if a rule were different?'],
  ['is it still safe if only the leader has a disk', 'What if a rule were different?'],
])('"%s" has its answer among the first three', (typed, beginning) => {
  const firstThree = searchHome(withHomeFilter(home, typed)).entries.slice(0, 3);
  expect(firstThree.map(({ title }) => title.slice(0, beginning.length))).toContain(beginning);
});

test.each([
  ['True or false: in a distributed system, a quorum is a majority', 'a quorum is a majority'],
  ['explain the consensus algorithm of a leader in simple terms', 'leader'],
])('the set phrases in "%s" are not terms', (typed, bare) => {
  expect(termsIn(wordsIn(typed))).toEqual(termsIn(wordsIn(bare)));
});

test('a name comes first, but does not hide the other results', () => {
  const items = [
    { title: 'How do commands get an order?', text: '' },
    { title: 'Variants', words: '"Fast Paxos"', text: '' },
    { title: 'Disks', text: '' },
  ];
  expect(createSearch(items, (item) => item)('how does Fast Paxos order commands').items).toEqual([items[1], items[0]]);
});

test('a corrected word is offered as close, and never as a match', () => {
  const items = [{ title: 'quorum', text: '' }];
  expect(createSearch(items, (item) => item)('qourum')).toEqual({ items, isComplete: false, unknownWords: [] });
  expect(createSearch(items, (item) => item)('qourun').items).toEqual([]);
});
