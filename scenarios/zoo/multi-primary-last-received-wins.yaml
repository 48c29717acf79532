extends: replication/multi-primary-registers
protocol: zoo/multi-primary-last-received-wins
seeds: [1]
expect: { verdict: failed, by: agrees }
