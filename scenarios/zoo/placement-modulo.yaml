extends: placement/join-under-load
protocol: zoo/placement-modulo
seeds: [1]
expect: { verdict: failed, by: moves-only-where-needed }
