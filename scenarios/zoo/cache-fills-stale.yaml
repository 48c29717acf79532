extends: caching/leases
protocol: zoo/cache-fills-stale
seeds: [12]
expect: { verdict: failed, by: feed-applied }
