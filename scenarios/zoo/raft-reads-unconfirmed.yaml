extends: raft/partition
protocol: zoo/raft-reads-unconfirmed
options: { checkQuorum: true }
seeds: [40+majorities]
expect: { verdict: failed, by: linearizable, within: 500 }
