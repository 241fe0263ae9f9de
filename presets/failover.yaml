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
captions:
  - when: crashes
    say: "Only the leader proposes, so the client must wait. The others notice the silence, and hold an election."
  - when: leads
    say: "At least three of five voted for each answered letter. The new leader has heard from three, so it misses none."
  - when: crashes
    say: "The second leader is dead too. Three of five are still a majority, but none of them may fail now."
  - when: leads
    say: "The client repeats an unanswered letter. Its requests are numbered, so no letter is appended twice."
  - when: gets-answer abcdefghijkl
    say: "Each letter is there once, and in order. For the client, two dead leaders were only two delays."
