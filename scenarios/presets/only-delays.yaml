schema: 1
name: an adversary who only delays messages
about: >
  Nothing crashes and no message is lost. But whenever the servers elect a leader, its messages are held back until the
  others have given up waiting and elect the next one. No value is ever decided (Fischer, Lynch and Paterson 1985).
protocol: raft
nodes: 3
duration: 5s
recovery: 3s
core: all
network: { latency: 5ms }
disk: { sync: 1ms }
workload:
  type: kv
  clients: 1
  keys: 1
  script:
    - { client: c1, at: 500ms, f: put, key: x, value: 1 }
    - { client: c1, at: 3s, f: put, key: x, value: 2 }
    - { client: c1, at: 6500ms, f: put, key: x, value: 3 }
faults:
  - { when: { event: leader elected }, times: 100, for: 600ms, hold: leader }
checks: [linearizable, available]
seeds: [1]
expect: { verdict: failed, by: available }
