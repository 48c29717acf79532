extends: locks/paused-holders
protocol: zoo/coordination-lock-without-fencing
seeds: [3]
expect: { verdict: failed, by: fencing }
