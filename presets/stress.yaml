# yaml-language-server: $schema=../schemas/preset.schema.json
title: Thirty clients that send at random times
teaches: Each client sends twenty messages. The leader packs several chat messages into one slot. All replicas end up with the same chat.
lesson: 20
f: 2
log: { app: chat }
clients:
  - count: 30
    lanes: [[message $number of client $client]]
    times: 20
    pause: 0ms-200ms
expect: { outcome: answered, within: 60s }
