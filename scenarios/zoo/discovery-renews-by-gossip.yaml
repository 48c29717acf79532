extends: discovery/late-renewals
protocol: zoo/discovery-renews-by-gossip
seeds: [1]
expect: { verdict: failed, by: dead-not-called }
