extends: raft/power
protocol: zoo/raft-acknowledges-unsynced
seeds: [1]
expect: { verdict: failed, by: entries-stay }
