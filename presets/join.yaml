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
captions:
  - when: r3 executes
    say: "r3 copies the log, but is no member. If it just began to vote, the replicas would disagree on what a majority is."
  - when: submits members add 3
    say: "c6 asks to make r3 a member. That command gets a slot like any other, so all agree on when r3 begins to vote."
  - when: r3 accepts
    say: "Empty commands (no-ops) have filled the log up to the change. r3 votes while it catches up: three of four decide."
