extends: caching/expiry
protocol: zoo/cache-ages-from-fill
seeds: [26]
expect: { verdict: failed, by: bounded-staleness, within: 500 }
