# yaml-language-server: $schema=../schemas/preset.schema.json
title: Replica 0 fails after its first proposal
teaches: The first leader dies just after it proposes a command. The next leader hears of that command, and proposes it again.
lesson: 17
f: 2
log: { app: chat }
clients:
  - count: 5
    lanes: [[message $number of client $client]]
    times: 4
crashes:
  # Its first proposal went to all five.
  - { node: 0, point: before-send, on: accept, nth: 6 }
expect: { outcome: answered, within: 20s }
captions:
  - when: r0 crashes
    say: "r0 has sent one proposal, and dies before the next. Three votes choose it for good, even if no leader counts them."
  - when: adopts slot 0
    say: "Any majority includes one of those voters. So the new leader hears of the message, and must propose it again."
  - when: executes slot 0
    say: "The votes have outlived r0, so the message keeps slot 0. If it was sent again, it gets two slots, but runs once."
