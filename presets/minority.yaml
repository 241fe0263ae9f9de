# yaml-language-server: $schema=../schemas/preset.schema.json
title: A minority of acceptors
teaches: Three of five acceptors are down, so there is no quorum. Paxos stays safe, but it decides nothing.
lesson: 5
nodes: { proposers: 2, acceptors: 5, learners: 2 }
clients:
  - { value: 55, proposer: 0 }
  - { value: 56, proposer: 1 }
crashes:
  # Three acceptors crash at the first prepare that reaches them, before they promise anything.
  - { node: 2, point: before-persist, on: prepare }
  - { node: 3, point: before-persist, on: prepare }
  - { node: 4, point: before-persist, on: prepare }
expect: { outcome: undecided, within: 5s }
captions:
  - when: crashes
    say: "A value needs a majority of all five acceptors, dead or alive. So two of them may crash."
  - when: crashes
    say: "The remaining three would still be a majority, but none of them may fail now."
  - when: crashes
    say: "Two of five must not decide. For all they know, the other three are only cut off, and choose another value."
  - when: prepares
    say: "Asking again cannot help until a third acceptor returns. Paxos would rather wait for ever than be wrong."
