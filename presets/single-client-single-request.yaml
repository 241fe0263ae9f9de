# yaml-language-server: $schema=../schemas/preset.schema.json
title: One client, one message
teaches: Phase 1 runs once for the whole log. After that, each chat message needs only one round of votes.
lesson: 11
f: 2
log: { app: chat }
clients:
  - lanes: [[hello from client $client]]
expect: { outcome: answered, within: 10s }
