# yaml-language-server: $schema=../schemas/preset.schema.json
title: A replica that joins a busy cluster
teaches: A new replica copies the log, but may not vote yet. Then a command in the log makes it the fourth member.
lesson: 21
nodes: { replicas: 3, joiners: 1 }
clients:
  - count: 2
    keys: [A, B]
    lanes: [[put $key $number$client, get $key]]
    times: 15
    pause: 20ms-80ms
  - lanes: [[members add 3]]
    after: 1s
expect: { outcome: answered, within: 20s }
