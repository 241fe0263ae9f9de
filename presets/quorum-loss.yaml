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
