extends: caching/writers
protocol: zoo/cache-tells-once
seeds: [2+events]
expect: { verdict: failed, by: cache-coherent }
