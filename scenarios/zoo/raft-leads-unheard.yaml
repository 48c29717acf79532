extends: raft/partition
protocol: zoo/raft-leads-unheard
seeds: [17+events]
expect: { verdict: failed, by: progress, within: 1000 }
