# yaml-language-server: $schema=../schemas/preset.schema.json
title: One proposer, one acceptor, one learner
teaches: This is the smallest possible cluster. It has no rival proposer, and needs every one of its nodes.
lesson: 1
nodes: { proposers: 1, acceptors: 1, learners: 1 }
clients:
  - { value: 210, proposer: 0 }
expect: { outcome: decided, within: 10s }
