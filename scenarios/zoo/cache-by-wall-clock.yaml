extends: caching/expiry
protocol: zoo/cache-by-wall-clock
seeds: [1]
expect: { verdict: failed, by: fresh-as-promised }
