extends: raft/partition
protocol: zoo/raft-reads-unconfirmed
seeds: [53]
expect: { verdict: failed, by: linearizable, within: 500 }
