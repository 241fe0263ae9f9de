# yaml-language-server: $schema=../schemas/preset.schema.json
title: Replicas in a chain
teaches: The link between replicas 0 and 1 is cut, but both still reach replica 2. Replicas 0 and 1 do not fight over the lead, because each first asks replica 2 whether a leader is alive (a pre-vote).
lesson: 24
f: 1
clients:
  - count: 2
    lanes: [[put A $number$client, get A]]
    times: 20
    pause: 50ms-150ms
faults:
  - { at: 1s, cut: r0 -> r1 }
  - { at: 1s, cut: r1 -> r0 }
expect: { outcome: answered, within: 30s }
