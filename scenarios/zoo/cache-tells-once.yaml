extends: caching/writers
protocol: zoo/cache-tells-once
seeds: [3+priorities]
expect: { verdict: failed, by: cache-coherent }
