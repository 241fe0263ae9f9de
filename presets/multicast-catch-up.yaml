# yaml-language-server: $schema=../schemas/preset.schema.json
title: A learner that comes late
teaches: One learner starts late, after the first client has finished. It still learns all values, in the same order as the other learner.
lesson: 32
nodes: { proposers: 2, acceptors: 3, learners: 2 }
values: 100
clients: [{ count: 2 }]
broadcast: { batch: 10 }
transport: { type: multicast }
faults:
  - { at: 1s, start: c1 }
  - { at: 2s, start: l2 }
  - { at: 3s, start: c2 }
expect: { outcome: learned, within: 15s }
captions:
  - when: l1 executes slot 7
    say: "Only acceptors vote, so nobody waits for the learner l2. It has not started yet, and misses these values."
  - when: l2 learns
    say: "l2 has asked for what it missed. A chosen value never changes, so it gets the same values in the same order."
  - when: c2 submits
    say: "l2 has caught up. New values go to the whole group of learners, so both will print them alike."
