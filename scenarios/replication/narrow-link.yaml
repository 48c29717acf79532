schema: 1
name: compressed states on a narrow link
about: >
  Primaries send each other the whole object after every write, over links of 30 KB a second. Compressed, the states fit, and all
  primaries agree soon after the last write. With --set options.compress=false they pile up, and acknowledged updates are still
  missing seconds later.
protocol: replication/multi-primary
nodes: 3
options: { send: states, compress: true, exchangeInterval: 2s, exchangeTimeout: 1s }
duration: 3s
recovery: 2s
core: all
network:
  links:
    - { from: n1, to: n2, bandwidth: { rate: 30KB/s } }
    - { from: n1, to: n3, bandwidth: { rate: 30KB/s } }
    - { from: n2, to: n1, bandwidth: { rate: 30KB/s } }
    - { from: n2, to: n3, bandwidth: { rate: 30KB/s } }
    - { from: n3, to: n1, bandwidth: { rate: 30KB/s } }
    - { from: n3, to: n2, bandwidth: { rate: 30KB/s } }
workload: { type: objects, clients: 6, rate: 200, keys: 1, writesUntil: 3s }
faults: []
checks:
  - updates-kept: { settle: 500ms }
  - agrees: content per received
  - replicas-agree
atLeast: { operations: 100 }
