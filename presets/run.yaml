# yaml-language-server: $schema=../schemas/preset.schema.json
title: One proposer, one acceptor, one learner
teaches: This is the smallest possible cluster. No proposers compete, and no node may fail.
lesson: 1
nodes: { proposers: 1, acceptors: 1, learners: 1 }
clients:
  - { value: 210, proposer: 0 }
expect: { outcome: decided, within: 10s }
