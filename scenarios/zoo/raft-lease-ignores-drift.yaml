extends: raft/lease-reads-cut-off
protocol: zoo/raft-lease-ignores-drift
expect: { verdict: failed, by: linearizable, within: 500 }
