# yaml-language-server: $schema=../schemas/preset.schema.json
title: One proposer, three acceptors, one learner, four clients
teaches: With only one proposer, the first ballot succeeds. The cluster survives the loss of one acceptor.
lesson: 3
nodes: { proposers: 1, acceptors: 3, learners: 1 }
clients:
  - { value: 55, proposer: 1 }
  - { value: 56, proposer: 1 }
  - { value: 57, proposer: 1 }
  - { value: 230, proposer: 1 }
expect: { outcome: decided, within: 10s }
