extends: raft/overthrow
protocol: zoo/raft-counts-older-terms
seeds: [18+events]
expect: { verdict: failed, by: leader-completeness, within: 1000 }
