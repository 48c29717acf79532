# Checkpoints lack the client table. A replica that has started from one executes a repeated request a second time.
schema: 1
name: a reply is lost, and the primary restarts from a checkpoint before the client retries
protocol: ../protocol.ts
options: { bug: checkpoint-without-clients, checkpointEvery: 1 }
nodes: 3
duration: 2s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 1ms }
workload:
  type: kv
  clients: 1
  script:
    - { client: c1, at: 100ms, f: cas, key: a, value: [null, 1] }
    - { client: c1, at: 1s, f: get, key: a }
faults:
  - { at: 100ms, packet: { targets: [c1], once: true, loss: 100% } }
  - { at: 250ms, kill: { targets: [n1] }, restartAfter: 10ms }
checks: [linearizable]
expect: failed
