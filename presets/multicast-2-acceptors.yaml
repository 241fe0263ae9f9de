# yaml-language-server: $schema=../schemas/preset.schema.json
title: Two acceptors of three
teaches: A quorum is two of three acceptors, so the cluster works even if the third never starts.
lesson: 33
nodes: { proposers: 2, acceptors: 2, learners: 2 }
values: 100
clients: [{ count: 2 }]
broadcast: { acceptors-max: 3, batch: 10 }
transport: { type: multicast }
expect: { outcome: learned, within: 10s }
