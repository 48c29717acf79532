extends: caching/write-through
protocol: zoo/cache-forgets-session
seeds: [4]
expect: { verdict: failed, by: monotonic-reads, within: 200 }
