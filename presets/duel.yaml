# yaml-language-server: $schema=../schemas/preset.schema.json
title: Two proposers in a duel
teaches: Each proposer's new ballot makes the acceptors reject its rival's proposal. Random waiting times end the duel.
lesson: 4
nodes: { proposers: 2, acceptors: 3, learners: 1 }
clients:
  - { value: left, proposer: 0 }
  - { value: right, proposer: 1, after: 150ms }
rules:
  # An accept travels slowly, everything else does not: it arrives after the rival's newer prepare. So slowly, and the
  # rival comes so late, that the first back-offs are too short by far, even on a machine that is busy.
  - { types: [accept], delay: 300ms }
expect: { outcome: decided, within: 20s }
captions:
  - when: rejects
    say: "Each attempt has a number, its ballot. p0's accept was so slow that p1 first got promises to refuse lower ballots."
  - when: prepares
    say: "Only a still higher ballot can win now. But that will spoil the rival's proposal in turn: this is the duel."
  - when: learns
    say: "Losers wait a random time, and longer after each defeat. At last, one wait has left the rival enough time."
