extends: traffic/storm
protocol: zoo/traffic-retries-without-budget
seeds: [1]
expect: { verdict: failed, by: goodput-recovers }
