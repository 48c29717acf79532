extends: membership/swim
protocol: zoo/swim-probes-the-same-few
seeds: [1, 2]
expect: { verdict: failed, by: deaths-found }
