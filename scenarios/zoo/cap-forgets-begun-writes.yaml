extends: replication/cap-consistent
protocol: zoo/cap-forgets-begun-writes
seeds: [21+majorities]
expect: { verdict: failed, by: linearizable, within: 200 }
