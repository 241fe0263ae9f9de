# yaml-language-server: $schema=../schemas/preset.schema.json
title: A bank whose money is never lost
teaches: Clients transfer money while a leader dies and returns; the sum of all balances never changes.
lesson: 27
f: 1
log: { app: bank }
clients:
  - lanes:
      - [open Ann, open Bob, open Cem, deposit Ann 100, deposit Bob 100, deposit Cem 100]
  - lanes: [[transfer Ann Bob 10, total, transfer Bob Cem 20]]
    times: 12
    pause: 50ms-150ms
    after: 500ms
  - lanes: [[transfer Cem Ann 15, balance Ann, total]]
    times: 12
    pause: 50ms-150ms
    after: 500ms
faults:
  - { at: 1500ms, stop: 0 }
  - { at: 3s, restart: 0 }
loss: 2%
expect: { outcome: answered, within: 30s }
captions:
  - when: chosen transfer Ann Bob 10
    say: "The bank holds a billion, mostly in its vault. A transfer is one command, so it cannot happen by half."
  - when: r0 crashes
    say: "At least two replicas have voted for each answered transfer. So none can be lost with r0."
  - when: leads
    say: "Clients repeat their unanswered transfers. Requests are numbered, so no money moves twice."
  - when: r0 restarts
    say: "r0 has missed some transfers. It will fetch them, and execute them in the same order as the others."
  - when: gets-answer 1000000000
    say: "The total is still a billion. Despite the crash, each transfer has happened as a whole or not at all."
