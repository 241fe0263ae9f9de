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
    say: "Two of three are a majority, so the writes go on without r0. Its copy of the data gets out of date."
  - when: r0 resumes
    say: "r0 still believes that it leads. But it may answer a read only after a majority has confirmed that."
  - when: r0 preempted
    say: "The others have promised a higher ballot, so they will never confirm r0. No client gets its old data."
