extends: caching/stampede
protocol: zoo/cache-stampedes
seeds: [1]
expect: { verdict: failed, by: single-flight }
