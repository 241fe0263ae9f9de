# yaml-language-server: $schema=../schemas/preset.schema.json
title: Replicas 0 and 1 fail before they propose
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
