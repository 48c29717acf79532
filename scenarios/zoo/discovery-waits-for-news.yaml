extends: discovery/swarm
protocol: zoo/discovery-waits-for-news
seeds: [1]
expect: { verdict: failed, by: dead-not-called, within: 200 }
