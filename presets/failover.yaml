# yaml-language-server: $schema=../schemas/preset.schema.json
title: "Demo: the leader is killed twice"
teaches: A client appends the letters a to l while two leaders die. The last read has each letter once, in order.
lesson: 41
f: 2
clients:
  - pause: 400ms
    lanes:
      - - append A a
        - append A b
        - append A c
        - append A d
        - append A e
        - append A f
        - append A g
        - append A h
        - append A i
        - append A j
        - append A k
        - append A l
faults:
  - { at: 1500ms, do: kill leader }
  - { at: 4500ms, do: kill leader }
  - { at: 10s, do: propose get A }
pace: fast
headless: fast
expect: { outcome: answered, within: 30s }
