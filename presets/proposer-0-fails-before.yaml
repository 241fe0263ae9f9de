# yaml-language-server: $schema=../schemas/preset.schema.json
title: Replica 0 fails before it proposes
teaches: The first leader dies after phase 1, before it proposes anything. The clients send their messages to the next leader.
lesson: 15
f: 2
log: { app: chat }
clients:
  - count: 3
    lanes: [[hello from client $client]]
crashes:
  - { node: 0, point: before-send, on: accept }
expect: { outcome: answered, within: 15s }
