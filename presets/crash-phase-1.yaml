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
captions:
  - when: p1 crashes
    say: "Only acceptors hold votes, so nothing is lost with a proposer. Its clients will time out, and ask another one."
  - when: crashes
    say: "A proposer never waits for all five acceptors. Any three are a majority."
  - when: crashes
    say: "Three of five are left. That is just enough, but each of them must answer now."
  - when: learns
    say: "Three votes of five settle it: any later majority includes one of these three, even if the dead return."
