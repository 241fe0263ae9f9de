# yaml-language-server: $schema=../schemas/preset.schema.json
title: Crashes in phase 1
teaches: A proposer and two of the five acceptors crash in phase 1. A quorum of acceptors remains, and the clients switch to another proposer.
lesson: 6
nodes: { proposers: 3, acceptors: 5, learners: 3 }
clients:
  # Those of the proposer that crashes come first, so that they have to move on before anything is decided.
  - { value: 55, proposer: 0, after: 1200ms }
  - { value: 56, proposer: 1 }
  - { value: 57, proposer: 2, after: 1200ms }
  - { value: 230, proposer: 1 }
pace: fast
crashes:
  - { node: 3, point: before-persist, on: prepare }
  - { node: 4, point: before-persist, on: prepare }
  - { node: 1, point: before-send, on: prepare }
expect: { outcome: decided, within: 15s }
