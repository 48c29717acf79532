extends: raft/snapshots
protocol: zoo/raft-snapshots-without-sessions
seeds: [1]
expect: { verdict: failed, by: state-machine-safety }
