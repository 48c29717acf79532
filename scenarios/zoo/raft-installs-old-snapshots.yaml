extends: raft/snapshots
protocol: zoo/raft-installs-old-snapshots
seeds: [2]
expect: { verdict: failed, by: entries-stay }
