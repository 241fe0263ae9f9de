# yaml-language-server: $schema=../schemas/preset.schema.json
title: A large key-value store on a bad network
teaches: The network delays and loses messages. Even so, the last read of each key returns the last value written.
lesson: 26
nodes: { replicas: 14 }
clients:
  - keys: [A, B, C, D, E, F, G, H, I, J, K]
    lanes:
      - - get $key
        - put $key 9
        - get $key
        - put $key 6
        - put $key 32
        - get $key
        - put $key 39
        - get $key
        - put $key 66
        - put $key 77
        - get $key
loss: 5%
rules:
  - { delay: 20ms-40ms }
expect: { outcome: answered, within: 60s }
