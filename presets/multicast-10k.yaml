# yaml-language-server: $schema=../schemas/preset.schema.json
title: Two clients, ten thousand values each
teaches: Values that arrive together share a slot. The leader works on many slots at once, so the run takes only seconds.
lesson: 35
nodes: { proposers: 2, acceptors: 3, learners: 2 }
values: 10000
clients: [{ count: 2 }]
transport: { type: multicast }
expect: { outcome: learned, within: 30s }
