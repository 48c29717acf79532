extends: locks/raft
protocol: zoo/raft-lock-by-wall-clock
seeds: [1]
expect: { verdict: failed }
