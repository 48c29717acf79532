# The list of updates that the tail has not acknowledged does not survive a restart. A server that is back before the
# master misses it never forwards them, so its successor waits for them forever, and no write succeeds again.
schema: 1
name: the middle server restarts with an update that it has not passed on
protocol: ../protocol.ts
options: { bug: sent-in-memory }
nodes: { master: 1, node: 3 }
duration: 1s
network: { latency: 5ms }
disk: { read: 100us, write: 100us, sync: 1ms }
recovery: 8s
core: all
workload:
  type: kv
  clients: 2
  script:
    - { client: c1, at: 100ms, f: put, key: a, value: 1 }
    - { client: c2, at: 4500ms, f: put, key: b, value: 2 }
faults:
  - { at: 100ms, packet: { targets: [n3], message: forward, once: true, loss: 100% } }
  - { at: 150ms, kill: { targets: [n2] }, restartAfter: 10ms }
checks: [progress]
expect: failed
