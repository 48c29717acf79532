extends: discovery/late-renewals
protocol: zoo/discovery-counts-from-arrival
seeds: [1]
expect: { verdict: failed, by: dead-not-called }
