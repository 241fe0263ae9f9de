# yaml-language-server: $schema=../schemas/preset.schema.json
title: One client, four messages in turn
teaches: Each message gets its own slot. The leader does not change, so phase 1 runs only once.
lesson: 12
f: 2
log: { app: chat }
clients:
  - lanes: [[message $number of client $client]]
    times: 4
expect: { outcome: answered, within: 10s }
