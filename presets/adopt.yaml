# yaml-language-server: $schema=../schemas/preset.schema.json
title: "Demo: a proposer must adopt tea"
teaches: Only a3 votes for tea before its proposer dies. The next proposer hears of that vote, so it must propose tea.
lesson: 40
nodes: { proposers: 3, acceptors: 3, learners: 1 }
clients: [{ value: null }, { value: null }]
faults:
  # Only a3 will get to vote for tea, and tea's client cannot take it to another proposer.
  - { at: 0s, do: loss 100% p0 -> a4 a5 of accept }
  - { at: 0s, do: cut c7 -> p1 p2 }
  - { at: 150ms, do: propose tea p0, client: c7 }
  # Without a5, every quorum includes a3.
  - { at: 900ms, do: kill p0 a5 }
  - { at: 1100ms, do: propose milk p1, client: c8 }
headless: normal
expect: { outcome: decided, within: 10s }
captions:
  - when: a3 accepts tea
    say: "Only a3 gets to vote for tea. That is no majority, so nothing is chosen. Tea's client, c7, is cut off from p1 and p2."
  - when: a5 crashes
    say: "Nobody can ask a5 now whether it voted for tea too. And without a5, every majority includes a3."
  - when: p1 adopts
    say: "p1 wants milk. But it cannot see a5, which might have made a majority with a3. So only tea is safe to propose."
  - when: chosen tea
    say: "Every later majority includes a node that voted for tea. So the choice can never change."
