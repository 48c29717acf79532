extends: replication/cap-consistent
protocol: zoo/cap-forgets-begun-writes
seeds: [3+priorities]
expect: { verdict: failed, by: linearizable, within: 200 }
