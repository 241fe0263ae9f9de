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
    say: "A leader needs three of the five replicas. Soon all links between replicas are cut, except those of r2."
  - when: receives pre-vote-reply
    say: "Those who miss the leader ask the others before an election. But only r2 can still reach a majority."
  - when: r2 sends pre-vote
    say: "r0 reaches only r2, and two of five decide nothing. r0 had to step down, or r2 would follow it for ever."
  - when: r2 leads
    say: "Followers need no links to each other. One replica that reaches a majority is enough."
