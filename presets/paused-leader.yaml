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
