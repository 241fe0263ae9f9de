# yaml-language-server: $schema=../schemas/preset.schema.json
title: Replica 0 fails before it sends a proposal
teaches: The first leader dies after phase 1, before it sends any proposal. The clients send their messages to the next leader.
lesson: 15
f: 2
log: { app: chat }
clients:
  - count: 3
    lanes: [[hello from client $client]]
crashes:
  - { node: 0, point: before-send, on: accept }
expect: { outcome: answered, within: 15s }
captions:
  - when: r0 leads
    say: "A majority has promised to ignore older ballots. That makes r0 the leader, the one replica that proposes."
  - when: r0 crashes
    say: "No proposal has left r0, so nobody has voted. The others notice its death only by its silence."
  - when: leads
    say: "No promise reports a vote, so the new leader may propose anything. The clients send their messages again."
  - when: gets-answer
    say: "A client repeats its message until it is answered. So the crash has cost time, but no message."
