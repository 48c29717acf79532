extends: replication/cap-consistent
protocol: zoo/cap-forgets-begun-writes
seeds: [13+clients]
expect: { verdict: failed, by: linearizable, within: 200 }
