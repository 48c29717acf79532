extends: traffic/outage
protocol: zoo/traffic-breaker-stays-open
seeds: [1]
expect: { verdict: failed, by: goodput-recovers }
