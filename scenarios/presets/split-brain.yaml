schema: 1
name: two primaries
about: >
  Three servers, of which n1 is the primary. The network splits: n1 and one client are on one side, the other two servers
  and the second client on the other. The two servers miss the heartbeats of n1 and promote one of themselves, while n1
  goes on. Both primaries acknowledge writes.
protocol: zoo/heartbeat-primary
nodes: 3
duration: 5s
recovery: 3s
core: all
network: { latency: 5ms }
disk: { sync: 1ms }
workload:
  type: kv
  clients: 2
  keys: 1
  script:
    - { client: c1, at: 500ms, f: put, key: x, value: 1 }
    - { client: c1, at: 2s, f: put, key: x, value: 2 }
    - { client: c2, at: 2100ms, f: put, key: x, value: 3 }
    - { client: c1, at: 2500ms, f: get, key: x }
    - { client: c2, at: 2500ms, f: get, key: x }
faults:
  - { at: 1s, for: 3s, partition: { groups: [[n1, c1], [n2, n3, c2]] } }
checks: [linearizable]
seeds: [107]
expect: { verdict: failed, by: linearizable, within: 200 }
