schema: 1
name: skerry
machines:
  server:
    run: node node_modules/y-websocket/bin/server.js
    count: 1
    args: []
    disk: own
    env:
      HOST: 0.0.0.0
  device:
    run: ./device.cjs
    count: 2
    args: []
    disk: own
    env: {}
nodes:
  server: 1
  device: 2
options: {}
duration: 100000.002ms
recovery: 40ms
temporary:
  - network.latency
  - workload.rate
  - workload.timeout
core: all
readBack: failovers
network:
  latency:
    dist: exponential
    mean: 300ms
  loss: 0%
  duplicate: 0%
  reorder:
    odds: 0%
    by:
      dist: uniform
      min: 1ms
      max: 10ms
  links: []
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
  clients: 1
  rate: 1
  keys: 1
  writes: retire
  timeout: 1m
  script:
    - client: c1
      f: get
      key: a
      at: 244.841ms
    - client: c1
      f: get
      key: a
      at: 1958.589ms
    - client: c1
      f: put
      key: a
      at: 3836.898ms
      value: 1
    - client: c1
      f: put
      key: a-2
      at: 5696.658ms
      value: 2
    - client: c1
      f: put
      key: a-3
      at: 5991.958ms
      value: 3
    - client: c1
      f: get
      key: a-3
      at: 6942.371ms
    - client: c1
      f: put
      key: a-4
      at: 8593.625ms
      value: 4
    - client: c1
      f: get
      key: a-4
      at: 8797.109ms
    - client: c1
      f: put
      key: a-5
      at: 9941.047ms
      value: 5
    - client: c1
      f: get
      key: a-5
      at: 11206.771ms
    - client: c1
      f: get
      key: a-5
      at: 12302.274ms
    - client: c1
      f: put
      key: a-6
      at: 13328.604ms
      value: 6
    - client: c1
      f: get
      key: a-6
      at: 14659.063ms
    - client: c1
      f: get
      key: a-6
      at: 15475.021ms
    - client: c1
      f: put
      key: a-7
      at: 16103.199ms
      value: 7
    - client: c1
      f: put
      key: a-8
      at: 17499.114ms
      value: 8
    - client: c1
      f: get
      key: a-8
      at: 19425.535ms
    - client: c1
      f: get
      key: a-8
      at: 20478.317ms
    - client: c1
      f: put
      key: a-9
      at: 20626.65ms
      value: 9
    - client: c1
      f: get
      key: a-9
      at: 22119.395ms
    - client: c1
      f: get
      key: a-9
      at: 24016.769ms
    - client: c1
      f: get
      key: a-9
      at: 25517.174ms
    - client: c1
      f: put
      key: a-10
      at: 27080.576ms
      value: 10
    - client: c1
      f: get
      key: a-10
      at: 28333.258ms
    - client: c1
      f: put
      key: a-11
      at: 28838.908ms
      value: 11
    - client: c1
      f: put
      key: a-12
      at: 29634.113ms
      value: 12
    - client: c1
      f: get
      key: a-12
      at: 31066.306ms
    - client: c1
      f: get
      key: a-12
      at: 32269.058ms
    - client: c1
      f: get
      key: a-12
      at: 33985.905ms
    - client: c1
      f: put
      key: a-13
      at: 34154.491ms
      value: 13
    - client: c1
      f: get
      key: a-13
      at: 35774.329ms
    - client: c1
      f: get
      key: a-13
      at: 36503.457ms
    - client: c1
      f: get
      key: a-13
      at: 37572.311ms
    - client: c1
      f: put
      key: a-14
      at: 38701.165ms
      value: 14
    - client: c1
      f: get
      key: a-14
      at: 40390.976ms
    - client: c1
      f: get
      key: a-14
      at: 40488.801ms
    - client: c1
      f: put
      key: a-15
      at: 40656.471ms
      value: 15
    - client: c1
      f: get
      key: a-15
      at: 40751.692ms
    - client: c1
      f: put
      key: a-16
      at: 42512.328ms
      value: 16
    - client: c1
      f: put
      key: a-17
      at: 44291.811ms
      value: 17
    - client: c1
      f: get
      key: a-17
      at: 44653.552ms
    - client: c1
      f: get
      key: a-17
      at: 45550.659ms
    - client: c1
      f: get
      key: a-17
      at: 46211.713ms
    - client: c1
      f: put
      key: a-18
      at: 46231.28ms
      value: 18
    - client: c1
      f: get
      key: a-18
      at: 46568.385ms
    - client: c1
      f: put
      key: a-19
      at: 47005.994ms
      value: 19
    - client: c1
      f: get
      key: a-19
      at: 48583.759ms
    - client: c1
      f: get
      key: a-19
      at: 50317.799ms
    - client: c1
      f: get
      key: a-19
      at: 50375.617ms
    - client: c1
      f: get
      key: a-19
      at: 52362.391ms
    - client: c1
      f: put
      key: a-20
      at: 53141.76ms
      value: 20
    - client: c1
      f: get
      key: a-20
      at: 55075.299ms
    - client: c1
      f: get
      key: a-20
      at: 56757.119ms
    - client: c1
      f: put
      key: a-21
      at: 57368.246ms
      value: 21
    - client: c1
      f: get
      key: a-21
      at: 59302.13ms
    - client: c1
      f: get
      key: a-21
      at: 60305.764ms
    - client: c1
      f: put
      key: a-22
      at: 61482.414ms
      value: 22
    - client: c1
      f: put
      key: a-23
      at: 63329.644ms
      value: 23
    - client: c1
      f: get
      key: a-23
      at: 64267.897ms
    - client: c1
      f: put
      key: a-24
      at: 65823.625ms
      value: 24
    - client: c1
      f: get
      key: a-24
      at: 67219.283ms
    - client: c1
      f: put
      key: a-25
      at: 67258.691ms
      value: 25
    - client: c1
      f: get
      key: a-25
      at: 67367.346ms
    - client: c1
      f: put
      key: a-26
      at: 68785.325ms
      value: 26
    - client: c1
      f: get
      key: a-26
      at: 70275.552ms
    - client: c1
      f: get
      key: a-26
      at: 71565.301ms
    - client: c1
      f: get
      key: a-26
      at: 72871.509ms
    - client: c1
      f: put
      key: a-27
      at: 73424.197ms
      value: 27
    - client: c1
      f: get
      key: a-27
      at: 74905.245ms
    - client: c1
      f: put
      key: a-28
      at: 76178.428ms
      value: 28
    - client: c1
      f: get
      key: a-28
      at: 76763.339ms
    - client: c1
      f: put
      key: a-29
      at: 77515.593ms
      value: 29
    - client: c1
      f: get
      key: a-29
      at: 78373.401ms
    - client: c1
      f: get
      key: a-29
      at: 78531.404ms
    - client: c1
      f: put
      key: a-30
      at: 78871.469ms
      value: 30
    - client: c1
      f: put
      key: a-31
      at: 80694.036ms
      value: 31
    - client: c1
      f: get
      key: a-31
      at: 82036.655ms
    - client: c1
      f: put
      key: a-32
      at: 82502.985ms
      value: 32
    - client: c1
      f: put
      key: a-33
      at: 83435.133ms
      value: 33
    - client: c1
      f: get
      key: a-33
      at: 84593.704ms
    - client: c1
      f: get
      key: a-33
      at: 85103.17ms
    - client: c1
      f: get
      key: a-33
      at: 85821.882ms
    - client: c1
      f: get
      key: a-33
      at: 87115.904ms
    - client: c1
      f: get
      key: a-33
      at: 88813.531ms
    - client: c1
      f: get
      key: a-33
      at: 89368.054ms
    - client: c1
      f: put
      key: a-34
      at: 91103.291ms
      value: 34
    - client: c1
      f: put
      key: a-35
      at: 92153.236ms
      value: 35
    - client: c1
      f: put
      key: a-36
      at: 93794.345ms
      value: 36
    - client: c1
      f: put
      key: a-37
      at: 93827.193ms
      value: 37
    - client: c1
      f: put
      key: a-38
      at: 94710.559ms
      value: 38
    - client: c1
      f: get
      key: a-38
      at: 95339.4ms
    - client: c1
      f: put
      key: a-39
      at: 96804.532ms
      value: 39
    - client: c1
      f: put
      key: a-40
      at: 97808.439ms
      value: 40
    - client: c1
      f: get
      key: a-40
      at: 98229.272ms
    - client: c1
      f: put
      key: a-41
      at: 99841.119ms
      value: 41
    - client: c1
      f: get
      key: a-41
      at: 99901.126ms
    - client: c1
      f: get
      key: a-41
      at: 101311.189ms
faults:
  - at: 6134.152ms
    for: 10s
    label: nemesis 1
    damage: recoverable
    partition:
      one-way:
        from:
          - device2
        to:
          - server
          - device1
  - at: 16134.152ms
    for: 2158.164ms
    label: nemesis 2
    damage: recoverable
    partition:
      one-way:
        from:
          - server
          - device1
        to:
          - device2
  - at: 26134.152ms
    for: 10s
    label: nemesis 3
    damage: recoverable
    partition:
      groups:
        - - device1
          - c1
        - - device2
  - at: 36134.152ms
    for: 10s
    label: nemesis 4
    damage: recoverable
    partition:
      groups:
        - - device1
          - device2
          - c1
        - - server
  - at: 42481.488ms
    for: 8254.187ms
    label: nemesis 5
    damage: recoverable
    partition: random
  - at: 43853.301ms
    for: 10s
    label: nemesis 6
    damage: recoverable
    partition:
      groups:
        - - device2
          - device1
          - c1
        - - server
  - at: 48812.368ms
    for: 10s
    label: nemesis 7
    damage: recoverable
    partition: random
  - at: 58812.368ms
    for: 9995.635ms
    label: nemesis 8
    damage: recoverable
    partition:
      groups:
        - - device1
          - server
        - - device2
          - c1
  - at: 68812.368ms
    for: 3050.547ms
    label: nemesis 9
    damage: recoverable
    partition:
      isolate:
        - device1
  - at: 78812.368ms
    for: 3647.756ms
    label: nemesis 10
    damage: recoverable
    partition: random
  - at: 88812.368ms
    for: 10s
    label: nemesis 11
    damage: recoverable
    partition: ring
  - at: 98812.368ms
    for: 10s
    label: nemesis 12
    damage: recoverable
    partition:
      one-way:
        from:
          - server
        to:
          - device1
          - device2
checks:
  - converges:
      fields: board.*, cursors.*
seeds:
  - "1"
expect:
  verdict: passed
limits:
  events: 5000000
  instantEvents: 100000
ties: random
atLeast:
  operations: 1
  overlapping: 0%
  faults: 0
