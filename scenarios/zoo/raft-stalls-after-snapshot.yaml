extends: raft/power
protocol: zoo/raft-stalls-after-snapshot
seeds: [7+events]
expect: { verdict: failed, by: progress, within: 500 }
