schema: 1
name: skerry
machines:
  server:
    run: ./server.cjs
    count: 1
    args: []
    disk: own
    env: {}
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
duration: 160s
recovery: 40ms
temporary:
  - network.latency
  - workload.rate
  - workload.timeout
core: all
network:
  latency:
    dist: exponential
    mean: 100ms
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
  timeout: 20s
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
      at: 5696.661ms
      value: 2
    - client: c1
      f: put
      key: a-3
      at: 5991.964ms
      value: 3
    - client: c1
      f: get
      key: a-3
      at: 6942.38ms
    - client: c1
      f: put
      key: a-4
      at: 8593.634ms
      value: 4
    - client: c1
      f: get
      key: a-4
      at: 8797.121ms
    - client: c1
      f: put
      key: a-5
      at: 9941.059ms
      value: 5
    - client: c1
      f: get
      key: a-5
      at: 11206.786ms
    - client: c1
      f: get
      key: a-5
      at: 12302.289ms
    - client: c1
      f: put
      key: a-6
      at: 13328.619ms
      value: 6
    - client: c1
      f: get
      key: a-6
      at: 14659.081ms
    - client: c1
      f: get
      key: a-6
      at: 15475.039ms
    - client: c1
      f: put
      key: a-7
      at: 16103.217ms
      value: 7
    - client: c1
      f: put
      key: a-8
      at: 17499.135ms
      value: 8
    - client: c1
      f: get
      key: a-8
      at: 19425.559ms
    - client: c1
      f: get
      key: a-8
      at: 20478.341ms
    - client: c1
      f: put
      key: a-9
      at: 20626.674ms
      value: 9
    - client: c1
      f: get
      key: a-9
      at: 22119.422ms
    - client: c1
      f: get
      key: a-9
      at: 24016.796ms
    - client: c1
      f: get
      key: a-9
      at: 25517.201ms
    - client: c1
      f: put
      key: a-10
      at: 27080.603ms
      value: 10
    - client: c1
      f: get
      key: a-10
      at: 28333.288ms
    - client: c1
      f: put
      key: a-11
      at: 28838.938ms
      value: 11
    - client: c1
      f: put
      key: a-12
      at: 29634.146ms
      value: 12
    - client: c1
      f: get
      key: a-12
      at: 31066.342ms
    - client: c1
      f: get
      key: a-12
      at: 32269.094ms
    - client: c1
      f: get
      key: a-12
      at: 33985.941ms
    - client: c1
      f: put
      key: a-13
      at: 34154.527ms
      value: 13
    - client: c1
      f: get
      key: a-13
      at: 35774.368ms
    - client: c1
      f: get
      key: a-13
      at: 36503.496ms
    - client: c1
      f: get
      key: a-13
      at: 37572.35ms
    - client: c1
      f: put
      key: a-14
      at: 38701.204ms
      value: 14
    - client: c1
      f: get
      key: a-14
      at: 40391.018ms
    - client: c1
      f: get
      key: a-14
      at: 40488.843ms
    - client: c1
      f: put
      key: a-15
      at: 40656.513ms
      value: 15
    - client: c1
      f: get
      key: a-15
      at: 40751.737ms
    - client: c1
      f: put
      key: a-16
      at: 42512.373ms
      value: 16
    - client: c1
      f: put
      key: a-17
      at: 44291.859ms
      value: 17
    - client: c1
      f: get
      key: a-17
      at: 44653.603ms
    - client: c1
      f: get
      key: a-17
      at: 45550.71ms
    - client: c1
      f: get
      key: a-17
      at: 46211.764ms
    - client: c1
      f: put
      key: a-18
      at: 46231.331ms
      value: 18
    - client: c1
      f: get
      key: a-18
      at: 46568.439ms
    - client: c1
      f: put
      key: a-19
      at: 47006.048ms
      value: 19
    - client: c1
      f: get
      key: a-19
      at: 48583.816ms
    - client: c1
      f: get
      key: a-19
      at: 50317.856ms
    - client: c1
      f: get
      key: a-19
      at: 50375.674ms
    - client: c1
      f: get
      key: a-19
      at: 52362.448ms
    - client: c1
      f: put
      key: a-20
      at: 53141.817ms
      value: 20
    - client: c1
      f: get
      key: a-20
      at: 55075.359ms
    - client: c1
      f: get
      key: a-20
      at: 56757.179ms
    - client: c1
      f: put
      key: a-21
      at: 57368.306ms
      value: 21
    - client: c1
      f: get
      key: a-21
      at: 59302.193ms
    - client: c1
      f: get
      key: a-21
      at: 60305.827ms
    - client: c1
      f: put
      key: a-22
      at: 61482.477ms
      value: 22
    - client: c1
      f: put
      key: a-23
      at: 63329.71ms
      value: 23
    - client: c1
      f: get
      key: a-23
      at: 64267.966ms
    - client: c1
      f: put
      key: a-24
      at: 65823.694ms
      value: 24
    - client: c1
      f: get
      key: a-24
      at: 67219.355ms
    - client: c1
      f: put
      key: a-25
      at: 67258.763ms
      value: 25
    - client: c1
      f: get
      key: a-25
      at: 67367.421ms
    - client: c1
      f: put
      key: a-26
      at: 68785.4ms
      value: 26
    - client: c1
      f: get
      key: a-26
      at: 70275.63ms
    - client: c1
      f: get
      key: a-26
      at: 71565.379ms
    - client: c1
      f: get
      key: a-26
      at: 72871.587ms
    - client: c1
      f: put
      key: a-27
      at: 73424.275ms
      value: 27
    - client: c1
      f: get
      key: a-27
      at: 74905.326ms
    - client: c1
      f: put
      key: a-28
      at: 76178.509ms
      value: 28
    - client: c1
      f: get
      key: a-28
      at: 76763.423ms
    - client: c1
      f: put
      key: a-29
      at: 77515.677ms
      value: 29
    - client: c1
      f: get
      key: a-29
      at: 78373.488ms
    - client: c1
      f: get
      key: a-29
      at: 78531.491ms
    - client: c1
      f: put
      key: a-30
      at: 78871.556ms
      value: 30
    - client: c1
      f: put
      key: a-31
      at: 80694.126ms
      value: 31
    - client: c1
      f: get
      key: a-31
      at: 82036.748ms
    - client: c1
      f: put
      key: a-32
      at: 82503.078ms
      value: 32
    - client: c1
      f: put
      key: a-33
      at: 83435.229ms
      value: 33
    - client: c1
      f: get
      key: a-33
      at: 84593.803ms
    - client: c1
      f: get
      key: a-33
      at: 85103.269ms
    - client: c1
      f: get
      key: a-33
      at: 85821.981ms
    - client: c1
      f: get
      key: a-33
      at: 87116.003ms
    - client: c1
      f: get
      key: a-33
      at: 88813.63ms
    - client: c1
      f: get
      key: a-33
      at: 89368.153ms
    - client: c1
      f: put
      key: a-34
      at: 91103.39ms
      value: 34
    - client: c1
      f: put
      key: a-35
      at: 92153.338ms
      value: 35
    - client: c1
      f: put
      key: a-36
      at: 93794.45ms
      value: 36
    - client: c1
      f: put
      key: a-37
      at: 93827.301ms
      value: 37
    - client: c1
      f: put
      key: a-38
      at: 94710.67ms
      value: 38
    - client: c1
      f: get
      key: a-38
      at: 95339.514ms
    - client: c1
      f: put
      key: a-39
      at: 96804.646ms
      value: 39
    - client: c1
      f: put
      key: a-40
      at: 97808.556ms
      value: 40
    - client: c1
      f: get
      key: a-40
      at: 98229.392ms
    - client: c1
      f: put
      key: a-41
      at: 99841.239ms
      value: 41
    - client: c1
      f: get
      key: a-41
      at: 99901.249ms
    - client: c1
      f: get
      key: a-41
      at: 101311.312ms
    - client: c1
      f: put
      key: a-42
      at: 102340.588ms
      value: 42
    - client: c1
      f: put
      key: a-43
      at: 103987.311ms
      value: 43
    - client: c1
      f: put
      key: a-44
      at: 104353.851ms
      value: 44
    - client: c1
      f: put
      key: a-45
      at: 105911.924ms
      value: 45
    - client: c1
      f: get
      key: a-45
      at: 105914.67ms
    - client: c1
      f: get
      key: a-45
      at: 107232.527ms
    - client: c1
      f: get
      key: a-45
      at: 109118.827ms
    - client: c1
      f: put
      key: a-46
      at: 109845.857ms
      value: 46
    - client: c1
      f: put
      key: a-47
      at: 111405.811ms
      value: 47
    - client: c1
      f: put
      key: a-48
      at: 111861.829ms
      value: 48
    - client: c1
      f: get
      key: a-48
      at: 112986.217ms
    - client: c1
      f: put
      key: a-49
      at: 113637.408ms
      value: 49
    - client: c1
      f: get
      key: a-49
      at: 114220.787ms
    - client: c1
      f: put
      key: a-50
      at: 115650.32ms
      value: 50
    - client: c1
      f: put
      key: a-51
      at: 117272.853ms
      value: 51
    - client: c1
      f: get
      key: a-51
      at: 117544.764ms
    - client: c1
      f: get
      key: a-51
      at: 117645.655ms
    - client: c1
      f: put
      key: a-52
      at: 118924.83ms
      value: 52
    - client: c1
      f: get
      key: a-52
      at: 119589.636ms
    - client: c1
      f: get
      key: a-52
      at: 120786.255ms
    - client: c1
      f: get
      key: a-52
      at: 122034.496ms
    - client: c1
      f: put
      key: a-53
      at: 122341.612ms
      value: 53
    - client: c1
      f: get
      key: a-53
      at: 123850.442ms
    - client: c1
      f: get
      key: a-53
      at: 124974.591ms
    - client: c1
      f: get
      key: a-53
      at: 125875.799ms
    - client: c1
      f: get
      key: a-53
      at: 126891.652ms
    - client: c1
      f: get
      key: a-53
      at: 128305.096ms
    - client: c1
      f: get
      key: a-53
      at: 130060.628ms
    - client: c1
      f: put
      key: a-54
      at: 131837.273ms
      value: 54
    - client: c1
      f: put
      key: a-55
      at: 132731.82ms
      value: 55
    - client: c1
      f: get
      key: a-55
      at: 134262.623ms
    - client: c1
      f: get
      key: a-55
      at: 134449.712ms
    - client: c1
      f: put
      key: a-56
      at: 135393.667ms
      value: 56
    - client: c1
      f: get
      key: a-56
      at: 137028.323ms
    - client: c1
      f: put
      key: a-57
      at: 138657.432ms
      value: 57
    - client: c1
      f: get
      key: a-57
      at: 138746.885ms
    - client: c1
      f: put
      key: a-58
      at: 140204.081ms
      value: 58
    - client: c1
      f: get
      key: a-58
      at: 140698.225ms
    - client: c1
      f: put
      key: a-59
      at: 140801.866ms
      value: 59
    - client: c1
      f: get
      key: a-59
      at: 141623.164ms
    - client: c1
      f: get
      key: a-59
      at: 143418.522ms
    - client: c1
      f: put
      key: a-60
      at: 144506.575ms
      value: 60
    - client: c1
      f: put
      key: a-61
      at: 145105.05ms
      value: 61
    - client: c1
      f: put
      key: a-62
      at: 145259.945ms
      value: 62
    - client: c1
      f: put
      key: a-63
      at: 145979.127ms
      value: 63
    - client: c1
      f: get
      key: a-63
      at: 147347.839ms
    - client: c1
      f: get
      key: a-63
      at: 147941.417ms
    - client: c1
      f: get
      key: a-63
      at: 147952.786ms
    - client: c1
      f: get
      key: a-63
      at: 149423.282ms
    - client: c1
      f: get
      key: a-63
      at: 149833.533ms
    - client: c1
      f: get
      key: a-63
      at: 150386.285ms
    - client: c1
      f: get
      key: a-63
      at: 150534.897ms
    - client: c1
      f: put
      key: a-64
      at: 150572.076ms
      value: 64
    - client: c1
      f: put
      key: a-65
      at: 151264.467ms
      value: 65
    - client: c1
      f: get
      key: a-65
      at: 152363.875ms
    - client: c1
      f: get
      key: a-65
      at: 153945.998ms
    - client: c1
      f: get
      key: a-65
      at: 155929.879ms
    - client: c1
      f: get
      key: a-65
      at: 156113.964ms
    - client: c1
      f: get
      key: a-65
      at: 156201.834ms
    - client: c1
      f: get
      key: a-65
      at: 156712.938ms
    - client: c1
      f: get
      key: a-65
      at: 158343.034ms
    - client: c1
      f: get
      key: a-65
      at: 158919.758ms
    - client: c1
      f: get
      key: a-65
      at: 159623.299ms
    - client: c1
      f: get
      key: a-65
      at: 160315.381ms
faults:
  - at: 2044.717ms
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
  - at: 12044.717ms
    for: 719.388ms
    label: nemesis 2
    damage: recoverable
    partition:
      one-way:
        from:
          - server
          - device1
        to:
          - device2
  - at: 19989.332ms
    for: 7034.44ms
    label: nemesis 3
    damage: recoverable
    partition:
      groups:
        - - device1
          - c1
        - - device2
  - at: 29989.332ms
    for: 7015.05ms
    label: nemesis 4
    damage: recoverable
    partition:
      groups:
        - - device1
          - device2
          - c1
        - - server
  - at: 32105.111ms
    for: 2751.396ms
    label: nemesis 5
    damage: recoverable
    partition: random
  - at: 32562.382ms
    for: 4445.642ms
    label: nemesis 6
    damage: recoverable
    partition:
      groups:
        - - device2
          - device1
          - c1
        - - server
  - at: 34215.404ms
    for: 4300.397ms
    label: nemesis 7
    damage: recoverable
    partition: random
  - at: 41633.052ms
    for: 3337.908ms
    label: nemesis 8
    damage: recoverable
    partition:
      groups:
        - - device1
          - server
        - - device2
          - c1
  - at: 51633.052ms
    for: 1016.849ms
    label: nemesis 9
    damage: recoverable
    partition:
      isolate:
        - device1
  - at: 58228.728ms
    for: 1215.919ms
    label: nemesis 10
    damage: recoverable
    partition: random
  - at: 68228.728ms
    for: 10s
    label: nemesis 11
    damage: recoverable
    partition: ring
  - at: 74032.08ms
    for: 5365.125ms
    label: nemesis 12
    damage: recoverable
    partition:
      one-way:
        from:
          - server
        to:
          - device1
          - device2
  - at: 84032.08ms
    for: 3842.63ms
    label: nemesis 13
    damage: recoverable
    partition:
      isolate:
        - device1
  - at: 94032.08ms
    for: 996.71ms
    label: nemesis 14
    damage: recoverable
    partition:
      isolate:
        - device1
  - at: 96038.161ms
    for: 293.926ms
    label: nemesis 15
    damage: recoverable
    partition:
      isolate:
        - server
  - at: 96230.796ms
    for: 8836.677ms
    label: nemesis 16
    damage: recoverable
    partition:
      one-way:
        from:
          - server
        to:
          - device1
          - device2
  - at: 106230.796ms
    for: 1952.025ms
    label: nemesis 17
    damage: recoverable
    partition:
      isolate:
        - device1
  - at: 106378.719ms
    for: 10s
    label: nemesis 18
    damage: recoverable
    partition:
      isolate:
        - server
  - at: 116378.719ms
    for: 7361.604ms
    label: nemesis 19
    damage: recoverable
    partition:
      groups:
        - - server
          - device1
        - - device2
          - c1
  - at: 126378.719ms
    for: 3478.261ms
    label: nemesis 20
    damage: recoverable
    partition: random
  - at: 133934.927ms
    for: 10s
    label: nemesis 21
    damage: recoverable
    partition:
      groups:
        - - device2
          - device1
        - - server
          - c1
  - at: 143934.927ms
    for: 10s
    label: nemesis 22
    damage: recoverable
    partition:
      one-way:
        from:
          - device1
          - device2
        to:
          - server
  - at: 151192.069ms
    for: 1386.211ms
    label: nemesis 23
    damage: recoverable
    partition:
      isolate:
        - device2
  - at: 155705.454ms
    for: 4294.546ms
    label: nemesis 24
    damage: recoverable
    partition:
      isolate:
        - device1
checks:
  - converges:
      fields: notes.*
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
