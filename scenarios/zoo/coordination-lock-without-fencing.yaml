extends: locks/paused-holders
protocol: zoo/coordination-lock-without-fencing
seeds: [1]
expect: { verdict: failed, by: fencing }
