# yaml-language-server: $schema=../schemas/preset.schema.json
title: A leader that is cut off from its quorum
teaches: Only replica 2 can still reach the other replicas. The leader loses its quorum and steps down, and replica 2 takes over.
lesson: 25
f: 2
clients:
  - count: 2
    lanes: [[put A $number$client, get A]]
    times: 20
    pause: 50ms-150ms
faults:
  - { at: 1s, cut: r0 -> r1 }
  - { at: 1s, cut: r0 -> r3 }
  - { at: 1s, cut: r0 -> r4 }
  - { at: 1s, cut: r1 -> r0 }
  - { at: 1s, cut: r1 -> r3 }
  - { at: 1s, cut: r1 -> r4 }
  - { at: 1s, cut: r3 -> r0 }
  - { at: 1s, cut: r3 -> r1 }
  - { at: 1s, cut: r3 -> r4 }
  - { at: 1s, cut: r4 -> r0 }
  - { at: 1s, cut: r4 -> r1 }
  - { at: 1s, cut: r4 -> r3 }
expect: { outcome: answered, within: 30s }
captions:
  - when: r0 leads
    say: "A leader needs a quorum, three of the five. Soon all links between replicas are cut, except those of r2."
  - when: receives pre-vote-reply
    say: "The links are cut now (!). r1, r3 and r4 miss the leader, but each reaches only r2: too few to be elected."
  - when: r2 sends pre-vote
    say: "r0 is no LEADER any more: with only r2, it could decide nothing. Had it stayed, r2 would follow it for ever."
  - when: r2 leads
    say: "Followers need no links to each other. One replica that reaches a majority is enough."
