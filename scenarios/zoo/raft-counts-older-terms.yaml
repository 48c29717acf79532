extends: raft/overthrow
protocol: zoo/raft-counts-older-terms
seeds: [33+priorities]
expect: { verdict: failed, by: leader-completeness, within: 1000 }
