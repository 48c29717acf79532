extends: raft/snapshots
protocol: zoo/raft-installs-old-snapshots
seeds: [1]
expect: { verdict: failed, by: entries-stay }
