extends: locks/renewed
protocol: zoo/lock-loss-unreported
seeds: [5]
expect: { verdict: failed, by: work-stops }
