extends: placement/join-under-load
protocol: zoo/placement-unasked
seeds: [1]
expect: { verdict: failed, by: one-owner }
