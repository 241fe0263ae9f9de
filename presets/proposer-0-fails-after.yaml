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
  # In a few runs, the others learn slot 0 before r0 dies, and nobody has to adopt it.
  - when: leads
    say: "Any majority includes one of those voters. So the new leader proposes the message again, unless it knows it is chosen."
  - when: executes
    say: "The votes have outlived r0, so the message keeps slot 0. If it was sent again, it gets two slots, but runs once."
