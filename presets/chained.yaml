# yaml-language-server: $schema=../schemas/preset.schema.json
title: Replicas in a chain
teaches: The link between replicas 0 and 1 is cut, but both still reach replica 2. Replicas 0 and 1 do not fight over the lead, because each first asks replica 2 whether a leader is alive (a pre-vote).
lesson: 24
f: 1
clients:
  - count: 2
    lanes: [[put A $number$client, get A]]
    times: 20
    pause: 50ms-150ms
faults:
  - { at: 1s, cut: r0 -> r1 }
  - { at: 1s, cut: r1 -> r0 }
expect: { outcome: answered, within: 30s }
captions:
  - when: r0 leads
    say: "Soon the link between r0 and r1 is cut. To r1, that will look just as if the leader had died."
  - when: r1 sends pre-vote
    say: "Electing a new leader would unseat a working one. So r1 first asks whether others miss it too: a pre-vote."
  - when: r1 receives pre-vote-reply
    say: "r2 still hears r0, so it says no. Without this check, r0 and r1 would unseat each other again and again."
  - when: chosen
    say: "r0 and r2 are two of three, so the work goes on without an election. r1 can fetch the results from r2."
