extends: raft/power
protocol: zoo/raft-stalls-after-snapshot
seeds: [11]
expect: { verdict: failed, by: progress, within: 500 }
