# yaml-language-server: $schema=../schemas/preset.schema.json
title: An atomic broadcast with two clients
teaches: Each message goes to a whole group of nodes (multicast). The two learners print the same values in the same order.
lesson: 30
nodes: { proposers: 2, acceptors: 3, learners: 2 }
values: 100
clients: [{ count: 2 }]
broadcast: { batch: 10 }
transport: { type: multicast }
expect: { outcome: learned, within: 10s }
