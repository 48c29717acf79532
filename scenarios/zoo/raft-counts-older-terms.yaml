extends: raft/overthrow
protocol: zoo/raft-counts-older-terms
seeds: [29]
expect: { verdict: failed, by: leader-completeness, within: 1000 }
