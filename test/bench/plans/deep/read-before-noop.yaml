schema: 1
name: raft
protocol: ../../protocols/deep/raft.ts
nodes:
  node: 3
options:
  bug: read-before-noop
duration: 15942.383ms
recovery: 831.25ms
temporary:
  - network.latency
  - network.duplicate
  - network.reorder
  - workload.rate
core: all
readBack: failovers
network:
  latency:
    dist: lognormal
    median: 16.5ms
    p99: 2s
    max: 8s
  loss: 0%
  duplicate: 20%
  reorder:
    odds: 10%
    by:
      dist: exponential
      mean: 180ms
  links: []
  partitions: send
clocks:
  skew: 0s
disk:
  read:
    dist: lognormal
    median: 100us
    p99: 1ms
  write:
    dist: lognormal
    median: 20us
    p99: 200us
  sync:
    dist: lognormal
    median: 1ms
    p99: 10ms
  renames: atomic
workload:
  type: kv
  clients: 4
  rate: 8
  keys: 1
  gets: 12
  deletes: 0
  readers: 40
  script:
    - client: c2
      f: get
      key: a
      at: 71.349ms
    - client: c3
      f: get
      key: a
      at: 236.182ms
    - client: c1
      f: get
      key: a
      at: 497.734ms
    - client: c4
      f: put
      key: a
      at: 883.691ms
      value: 1
    - client: c3
      f: get
      key: a
      at: 3461.592ms
    - client: c1
      f: get
      key: a
      at: 3692.942ms
    - client: c2
      f: get
      key: a
      at: 3833.024ms
    - client: c1
      f: get
      key: a
      at: 4021.845ms
    - client: c3
      f: get
      key: a
      at: 4337.111ms
    - client: c4
      f: get
      key: a
      at: 4346.432ms
    - client: c2
      f: get
      key: a
      at: 4377.122ms
    - client: c3
      f: cas
      key: a
      at: 4507.978ms
      value:
        - 1
        - 2
    - client: c1
      f: put
      key: a
      at: 4544.65ms
      value: 3
    - client: c4
      f: get
      key: a
      at: 4823.764ms
    - client: c3
      f: get
      key: a
      at: 5159.765ms
    - client: c2
      f: get
      key: a
      at: 5424.645ms
    - client: c3
      f: put
      key: a
      at: 10003.293ms
      value: 4
    - client: c3
      f: cas
      key: a
      at: 10682.703ms
      value:
        - 4
        - 5
    - client: c2
      f: get
      key: a
      at: 10924.419ms
    - client: c4
      f: put
      key: a
      at: 11177.716ms
      value: 6
    - client: c3
      f: get
      key: a
      at: 11254.195ms
    - client: c2
      f: get
      key: a
      at: 11672.51ms
    - client: c3
      f: put
      key: a
      at: 12053.188ms
      value: 7
    - client: c4
      f: get
      key: a
      at: 12100.36ms
    - client: c1
      f: cas
      key: a
      at: 12585.81ms
      value:
        - 3
        - 8
    - client: c2
      f: cas
      key: a
      at: 13138.571ms
      value:
        - 6
        - 9
    - client: c4
      f: get
      key: a
      at: 13527.029ms
    - client: c3
      f: get
      key: a
      at: 14208.15ms
    - client: c1
      f: cas
      key: a
      at: 14259.714ms
      value:
        - 3
        - 10
    - client: c2
      f: get
      key: a
      at: 14712.444ms
    - client: c4
      f: cas
      key: a
      at: 16172.338ms
      value:
        - 7
        - 11
    - client: c4
      f: get
      key: a
      at: 16246.993ms
    - client: c4
      f: get
      key: a
      at: 16300.963ms
    - client: c1
      f: get
      key: a
      at: 16330.176ms
    - client: c1
      f: put
      key: a
      at: 16339.555ms
      value: 12
    - client: c4
      f: cas
      key: a
      at: 16356.671ms
      value:
        - 11
        - 13
    - client: c1
      f: get
      key: a
      at: 16429.855ms
    - client: c1
      f: get
      key: a
      at: 16460.708ms
    - client: c4
      f: get
      key: a
      at: 16472.649ms
    - client: c1
      f: get
      key: a
      at: 16490.591ms
    - client: c3
      f: cas
      key: a
      at: 16492.365ms
      value:
        - 12
        - 14
    - client: c2
      f: get
      key: a
      at: 16494.637ms
    - client: c3
      f: get
      key: a
      at: 16511.444ms
    - client: c2
      f: get
      key: a
      at: 16557.52ms
    - client: c4
      f: get
      key: a
      at: 16606.579ms
    - client: c4
      f: get
      key: a
      at: 16613.71ms
    - client: c1
      f: put
      key: a
      at: 16653.098ms
      value: 15
    - client: c3
      f: get
      key: a
      at: 16656.715ms
    - client: c2
      f: get
      key: a
      at: 16671.899ms
    - client: c4
      f: put
      key: a
      at: 16683.817ms
      value: 16
    - client: c2
      f: get
      key: a
      at: 16683.896ms
    - client: c3
      f: get
      key: a
      at: 16736.997ms
    - client: c1
      f: get
      key: a
      at: 16749.67ms
    - client: c1
      f: put
      key: a
      at: 16774.349ms
      value: 17
    - client: c4
      f: get
      key: a
      at: 16818.422ms
    - client: c3
      f: put
      key: a
      at: 16830.171ms
      value: 18
    - client: c2
      f: put
      key: a
      at: 16840.866ms
      value: 19
faults:
  - at: 610.2ms
    for: 41.541ms
    label: nemesis 4
    damage: recoverable
    kill:
      targets:
        - n1
        - n2
      storage: keep
      afterEffects:
        - 0
        - 0
  - at: 754.764ms
    for: 70.58ms
    label: nemesis 2
    damage: recoverable
    kill:
      targets:
        - n1
        - n3
      storage: lose-unsynced
      afterEffects:
        - 0
        - 0
  - at: 1093.261ms
    for: 750.518ms
    label: nemesis 6
    damage: recoverable
    kill:
      targets:
        - n1
        - n3
      storage: torn
      afterEffects:
        - 0
        - 0
  - at: 1672.52ms
    for: 102.778ms
    label: nemesis 8
    damage: recoverable
    kill:
      targets:
        - n1
        - n2
        - n3
      storage: keep
      afterEffects:
        - 0
        - 0
        - 0
  - at: 4253.648ms
    for: 46.751ms
    label: nemesis 10
    damage: recoverable
    kill:
      targets:
        - n1
        - n3
      storage: lose-unsynced
      afterEffects:
        - 0
        - 0
  - at: 4649.011ms
    for: 431.457ms
    label: nemesis 12
    damage: recoverable
    kill:
      targets:
        - n2
        - n3
      storage: lose-unsynced
      afterEffects:
        - 0
        - 0
  - at: 4780.098ms
    for: 21.856ms
    label: nemesis 13
    damage: recoverable
    partition:
      isolate:
        - n1
  - at: 6321.682ms
    for: 983.696ms
    label: nemesis 14
    damage: recoverable
    partition: random
  - at: 6970.157ms
    for: 98.477ms
    label: nemesis 17
    damage: recoverable
    clock:
      targets:
        - n3
        - n1
      drift: -5000ppm
  - at: 7097.739ms
    for: 2226.579ms
    label: nemesis 16
    damage: recoverable
    kill:
      targets:
        - n1
        - n3
      storage: keep
      afterEffects:
        - 0
        - 0
  - at: 7713.657ms
    for: 103.536ms
    label: nemesis 19
    damage: recoverable
    kill:
      targets:
        - n2
      storage: lose-unsynced
      afterEffects:
        - 0
  - at: 8231.929ms
    for: 136.333ms
    label: nemesis 21
    damage: recoverable
    kill:
      targets:
        - n1
        - n2
        - n3
      storage: keep
      afterEffects:
        - 0
        - 0
        - 0
  - at: 8700.393ms
    for: 944.812ms
    label: nemesis 22
    damage: recoverable
    clock:
      targets:
        - n2
        - n1
      offset: -500ms
  - at: 10489.438ms
    for: 431.692ms
    label: nemesis 24
    damage: recoverable
    kill:
      targets:
        - n1
        - n3
      storage: lose-unsynced
      afterEffects:
        - 0
        - 0
  - at: 11397.911ms
    for: 130.952ms
    label: nemesis 26
    damage: recoverable
    kill:
      targets:
        - n1
        - n2
      storage: torn
      afterEffects:
        - 0
        - 0
  - at: 11423.726ms
    for: 280.177ms
    label: nemesis 27
    damage: recoverable
    partition:
      one-way:
        from:
          - n1
        to:
          - n2
          - n3
  - at: 12143.413ms
    for: 110.027ms
    label: nemesis 28
    damage: recoverable
    clock:
      targets:
        - n1
      freeze: true
  - at: 12264.056ms
    for: 204.491ms
    label: nemesis 29
    damage: recoverable
    partition: random
  - at: 12417.727ms
    for: 1075.611ms
    label: nemesis 30
    damage: recoverable
    clock:
      targets:
        - n1
      drift: -50000ppm
  - at: 13443.776ms
    for: 1209.683ms
    label: nemesis 32
    damage: recoverable
    kill:
      targets:
        - n2
        - n3
      storage: lose-unsynced
      afterEffects:
        - 0
        - 0
  - at: 13901.394ms
    for: 1356.46ms
    label: nemesis 33
    damage: recoverable
    clock:
      targets:
        - n3
      drift: 200ppm
checks:
  - linearizable
  - quorums-intersect:
      optional: true
  - election-safety:
      optional: true
  - leader-append-only:
      optional: true
  - log-matching:
      optional: true
  - leader-completeness:
      optional: true
  - state-machine-safety:
      optional: true
  - one-vote:
      optional: true
seeds:
  - "115"
expect:
  verdict: passed
limits:
  events: 5000000
  instantEvents: 100000
ties: random
atLeast:
  operations: 0
  overlapping: 0%
  faults: 0
regression: linearizable
