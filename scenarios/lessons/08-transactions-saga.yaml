schema: 1
name: a saga is compensated
about: A trip needs three bookings. The third one is refused, so the first two are cancelled, in reverse order.
protocol: transactions/saga
nodes: { orchestrator: 1, service: 3 }
options: { items: 10 }
duration: 2s
recovery: 100ms
core: all
network: { latency: 20ms }
disk: { write: 0ms, sync: 1ms }
workload:
  type: book
  clients: 1
  script:
    - { client: c1, at: 100ms, f: book, value: [[s1, 0], [s2, 0], [s3, 99]] }
checks: [saga-order]
atLeast: { operations: 0 }
