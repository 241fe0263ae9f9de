# yaml-language-server: $schema=../schemas/preset.schema.json
title: Replicas 0 and 1 fail before they send a proposal
teaches: The leader dies, and a second replica dies during the next election. The other three replicas are still a quorum.
lesson: 16
f: 2
log: { app: chat }
clients:
  - count: 3
    lanes: [[hello from client $client]]
crashes:
  - { node: 0, point: before-send, on: accept }
  # The first of them is that of replica 0; with the next one a leader follows, be it replica 1 itself.
  - { node: 1, point: before-persist, on: prepare, nth: 2 }
expect: { outcome: answered, within: 15s }
captions:
  - when: r0 crashes
    say: "Only the leader proposes, so all must wait. The others notice its death by its silence, and hold an election."
  - when: r1 crashes
    say: "r1 dies in the middle of the election. But a leader needs only three promises of five, and three replicas live."
  - when: leads
    say: "All three survivors had to promise. From now on, every message needs the votes of all three."
  - when: gets-answer
    say: "Five replicas survive two crashes, since three are still a majority. A third crash would stop them."
