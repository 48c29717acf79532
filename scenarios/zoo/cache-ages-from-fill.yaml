extends: caching/expiry
protocol: zoo/cache-ages-from-fill
seeds: [19+messages]
expect: { verdict: failed, by: fresh-as-promised, within: 500 }
