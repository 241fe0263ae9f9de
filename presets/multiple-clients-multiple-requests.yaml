# yaml-language-server: $schema=../schemas/preset.schema.json
title: Three clients, four messages each
teaches: The log mixes the messages of all clients. Each client's messages stay in the order in which they were sent.
lesson: 14
f: 2
log: { app: chat }
clients:
  - count: 3
    lanes: [[message $number of client $client]]
    times: 4
expect: { outcome: answered, within: 10s }
