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
    say: "r0's first proposal has already left. Three votes will choose it for good, even if no leader counts them."
  - when: adopts slot 0
    say: "Any majority includes one of those voters. So the new leader hears of the message, and must propose it again."
  - when: executes slot 0
    say: "The dead leader's message keeps its place in the log, because the votes have outlived the leader."
