extends: raft/lease-reads-cut-off
protocol: zoo/raft-lease-ignores-drift
seeds: [2]
expect: { verdict: failed, by: linearizable, within: 100 }
