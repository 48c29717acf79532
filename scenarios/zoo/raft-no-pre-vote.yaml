extends: raft/partition
protocol: zoo/raft-no-pre-vote
seeds: [2]
expect: { verdict: failed, by: terms-bounded }
