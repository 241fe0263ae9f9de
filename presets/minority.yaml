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
