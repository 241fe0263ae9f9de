# yaml-language-server: $schema=../schemas/preset.schema.json
title: Thirty clients at random intervals
teaches: Each client sends twenty messages. Messages that arrive together share a slot, and all replicas execute them in the same order.
lesson: 20
f: 2
log: { app: chat }
clients:
  - count: 30
    lanes: [[message $number of client $client]]
    times: 20
    pause: 0ms-200ms
expect: { outcome: answered, within: 60s }
