extends: locks/outlived
protocol: zoo/lock-without-fencing
seeds: [1]
expect: { verdict: failed, by: fencing }
