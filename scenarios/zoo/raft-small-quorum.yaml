extends: raft/partition
protocol: zoo/raft-small-quorum
seeds: [1]
expect: { verdict: failed, by: leader-completeness }
