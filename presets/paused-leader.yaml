# yaml-language-server: $schema=../schemas/preset.schema.json
title: A leader that was paused
teaches: A paused leader is replaced. When it resumes, it still believes that it leads. Even so, no client gets old data from it.
lesson: 23
f: 1
clients:
  - lanes: [[put A $number]]
    times: 30
    pause: 100ms-200ms
  - count: 2
    lanes: [[get A]]
    times: 40
    pause: 50ms-150ms
faults:
  - { at: 1s, pause: 0 }
  - { at: 3500ms, resume: 0 }
expect: { outcome: answered, within: 30s }
captions:
  - when: r0 pauses
    say: "r0 is frozen, not dead. The others cannot tell the difference, so they will replace it."
  - when: leads
    say: "Two of three are a majority, so the writes (put) go on without r0. Its value of A will get out of date."
  - when: r0 resumes
    say: "r0 has an old A, and thinks that it leads. But before it answers a get, it must ask a majority whether it does."
  - when: r0 preempted
    say: "The others have promised to follow the newer leader. So r0 steps down without giving its old A to any client."
