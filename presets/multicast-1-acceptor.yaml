# yaml-language-server: $schema=../schemas/preset.schema.json
title: One acceptor of three
teaches: A single acceptor is not a quorum, so nothing is decided and the learners print nothing.
lesson: 34
nodes: { proposers: 2, acceptors: 1, learners: 2 }
values: 100
clients: [{ count: 2 }]
broadcast: { acceptors-max: 3, batch: 10 }
transport: { type: multicast }
expect: { outcome: undecided, within: 5s }
