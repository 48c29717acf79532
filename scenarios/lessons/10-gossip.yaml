schema: 1
name: a thousand copies
about: >
  A write at one of a thousand servers, each of which contacts one other in a round of 200 ms. The number of rounds until
  all have it grows with the logarithm of the number of servers (Demers et al. 1987).
protocol: gossip/map
nodes: 1000
options: { interval: 200ms, durable: false }
duration: 3s
recovery: 10ms
core: all
network: { latency: 25ms }
workload:
  type: entries
  clients: 1
  script:
    - { client: c1, at: 200ms, f: put, key: x, value: 1 }
checks: []
