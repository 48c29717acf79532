schema: 1
name: skerry
machines:
  worker:
    run: ./lock.js
    count: 2
    args: []
    disk: own
    env: {}
  redis:
    service: redis
    settings: {}
nodes:
  worker: 2
  redis: 1
options: {}
duration: 10s
recovery: 5s
temporary:
  - network.latency
  - network.duplicate
  - disk.sync
  - workload.rate
  - workload.timeout
core: all
network:
  latency:
    dist: exponential
    mean: 3.1ms
  loss: 0%
  duplicate: 60%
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
    dist: exponential
    mean: 160us
  renames: atomic
workload:
  type: mutex
  clients: 8
  rate: 80
  keys: 12
  hold: 2.5s
  lease: 5s
  timeout: 100ms
  script:
    - client: c6
      f: acquire
      key: j
      at: 21.385ms
      value: 2250
    - client: c1
      f: acquire
      key: d
      at: 21.555ms
      value: 10
    - client: c2
      f: acquire
      key: l
      at: 44.802ms
      value: 50
    - client: c3
      f: acquire
      key: k
      at: 47.02ms
      value: 2500
    - client: c8
      f: acquire
      key: a
      at: 56.971ms
      value: 25
    - client: c5
      f: acquire
      key: i
      at: 63.106ms
      value: 2250
    - client: c4
      f: acquire
      key: f
      at: 95.923ms
      value: 13
    - client: c7
      f: acquire
      key: g
      at: 189.676ms
      value: 250
    - client: c1
      f: acquire
      key: a
      at: 10036.868ms
      value: 10
    - client: c4
      f: acquire
      key: f
      at: 10099.051ms
      value: 10
    - client: c2
      f: acquire
      key: j
      at: 10180.326ms
      value: 10
    - client: c8
      f: acquire
      key: k
      at: 10196.146ms
      value: 10
    - client: c1
      f: acquire
      key: b
      at: 10238.422ms
      value: 10
    - client: c4
      f: acquire
      key: g
      at: 10320.116ms
      value: 10
    - client: c1
      f: acquire
      key: e
      at: 10402.14ms
      value: 10
    - client: c1
      f: acquire
      key: h
      at: 10523.869ms
      value: 10
    - client: c7
      f: acquire
      key: b
      at: 10565.386ms
      value: 10
    - client: c1
      f: acquire
      key: g
      at: 10787.989ms
      value: 5
    - client: c7
      f: acquire
      key: j
      at: 10897.39ms
      value: 10
    - client: c5
      f: acquire
      key: d
      at: 12459.819ms
      value: 10
    - client: c3
      f: acquire
      key: l
      at: 12761.025ms
      value: 10
    - client: c3
      f: acquire
      key: c
      at: 12826.902ms
      value: 10
    - client: c3
      f: acquire
      key: d
      at: 12953.834ms
      value: 10
    - client: c2
      f: acquire
      key: a
      at: 15092.684ms
      value: 10
    - client: c3
      f: acquire
      key: j
      at: 15167.451ms
      value: 10
    - client: c8
      f: acquire
      key: c
      at: 15208.826ms
      value: 10
    - client: c5
      f: acquire
      key: c
      at: 15235.305ms
      value: 10
    - client: c6
      f: acquire
      key: a
      at: 15271.312ms
      value: 10
    - client: c1
      f: acquire
      key: c
      at: 15318.731ms
      value: 10
    - client: c7
      f: acquire
      key: c
      at: 15334.071ms
      value: 8
    - client: c4
      f: acquire
      key: l
      at: 15372.635ms
      value: 10
faults:
  - at: 15.951ms
    for: 116.036ms
    label: nemesis 1
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 25.672ms
    label: message 1
    packet:
      targets:
        - worker1
      loss: 0%
      duplicate: 0%
      delay: 0s
      message: tcp/data
      once: true
      held: true
      from: redis
  - at: 47.021ms
    for: 89.487ms
    label: message 2
    packet:
      targets:
        - redis
      loss: 0%
      duplicate: 0%
      delay: 0s
      message: tcp/set lock
      once: true
      held: true
      from: worker1
  - at: 60.954ms
    for: 73.367ms
    label: nemesis 2
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 72.519ms
    for: 70us
    label: nemesis 3
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 75.927ms
    for: 24.885ms
    label: nemesis 4
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 136.506ms
    label: message 3
    packet:
      targets:
        - worker2
      loss: 0%
      duplicate: 0%
      delay: 0s
      message: tcp/data
      once: true
      held: true
      from: redis
  - at: 136.506ms
    for: 1us
    label: message 2 restart
    damage: recoverable
    kill:
      targets:
        - redis
      storage: keep
      afterEffects:
        - 0
  - at: 144.31ms
    for: 130.514ms
    label: nemesis 5
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 177.497ms
    for: 27.327ms
    label: nemesis 6
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 214.694ms
    for: 21.919ms
    label: nemesis 7
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 329.153ms
    for: 43.089ms
    label: nemesis 8
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 348.099ms
    for: 3.354ms
    label: nemesis 9
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 371.29ms
    for: 5.015ms
    label: nemesis 10
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 424.694ms
    for: 41.878ms
    label: nemesis 11
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 428.986ms
    for: 30.899ms
    label: nemesis 12
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 446.97ms
    for: 146.297ms
    label: nemesis 13
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 460.267ms
    for: 139.119ms
    label: nemesis 14
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 582.238ms
    for: 73.682ms
    label: nemesis 15
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 617.374ms
    for: 48.199ms
    label: nemesis 16
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 643.469ms
    for: 13.618ms
    label: nemesis 17
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 665.617ms
    label: message 4
    packet:
      targets:
        - worker1
      loss: 0%
      duplicate: 0%
      delay: 0s
      message: tcp/Server redis_version
      once: true
      held: true
      from: redis
  - at: 707.049ms
    for: 48.033ms
    label: nemesis 18
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 707.476ms
    for: 75.046ms
    label: nemesis 19
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 792.461ms
    for: 13.999ms
    label: nemesis 20
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 923.934ms
    for: 41.794ms
    label: nemesis 21
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 1013.307ms
    for: 59.09ms
    label: nemesis 22
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 1019.533ms
    for: 27.341ms
    label: nemesis 23
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 1208.806ms
    for: 16.65ms
    label: nemesis 24
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 1212.901ms
    for: 50.495ms
    label: nemesis 25
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 1216.816ms
    for: 95.318ms
    label: nemesis 26
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 1223.358ms
    for: 47.789ms
    label: nemesis 27
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 1247.141ms
    for: 67.15ms
    label: nemesis 28
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 1365.379ms
    for: 24.665ms
    label: nemesis 29
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 1400.425ms
    for: 39.481ms
    label: nemesis 30
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 1432.643ms
    for: 122.623ms
    label: nemesis 31
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 1477.104ms
    for: 7.37ms
    label: nemesis 32
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 1518.322ms
    for: 113.988ms
    label: nemesis 33
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 1535.733ms
    for: 10.534ms
    label: nemesis 34
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 1571.617ms
    for: 34.241ms
    label: nemesis 35
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 1595.992ms
    for: 21.134ms
    label: nemesis 36
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 1610.677ms
    for: 5.069ms
    label: nemesis 37
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 1631.545ms
    for: 20.615ms
    label: nemesis 38
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 1690.6ms
    for: 35.385ms
    label: nemesis 39
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 1752.507ms
    for: 89.821ms
    label: nemesis 40
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 1806.803ms
    for: 60.172ms
    label: nemesis 41
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 1829.25ms
    for: 68.188ms
    label: nemesis 42
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 1915.089ms
    for: 38.038ms
    label: nemesis 43
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 1984.633ms
    for: 59.365ms
    label: nemesis 44
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 2173.438ms
    for: 12.786ms
    label: nemesis 45
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 2202.128ms
    for: 637us
    label: nemesis 46
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 2283.471ms
    for: 33.737ms
    label: nemesis 47
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 2372.904ms
    for: 129.688ms
    label: nemesis 48
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 2410.414ms
    for: 17.048ms
    label: nemesis 49
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 2477.37ms
    for: 37.246ms
    label: nemesis 50
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 2477.856ms
    for: 24.178ms
    label: nemesis 51
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 2485.092ms
    for: 2.843ms
    label: nemesis 52
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 2505.076ms
    for: 96.047ms
    label: nemesis 53
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 2512.853ms
    for: 11.2ms
    label: nemesis 54
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 2583.649ms
    for: 1.197ms
    label: nemesis 55
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 2639.543ms
    for: 47.506ms
    label: nemesis 56
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 2709.239ms
    for: 29.16ms
    label: nemesis 57
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 2837.374ms
    for: 97.309ms
    label: nemesis 58
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 2872.628ms
    for: 82.686ms
    label: nemesis 59
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 2937.328ms
    for: 2.982ms
    label: nemesis 60
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 3085.501ms
    for: 23.227ms
    label: nemesis 61
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 3093.505ms
    for: 2.689ms
    label: nemesis 62
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 3117.644ms
    for: 30.434ms
    label: nemesis 63
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 3134.932ms
    for: 17.354ms
    label: nemesis 64
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 3230.84ms
    for: 18.306ms
    label: nemesis 65
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 3253.265ms
    for: 61.48ms
    label: nemesis 66
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 3298.959ms
    for: 31.279ms
    label: nemesis 67
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 3346.574ms
    for: 31.113ms
    label: nemesis 68
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 3369.747ms
    for: 53.672ms
    label: nemesis 69
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 3370.419ms
    for: 34.511ms
    label: nemesis 70
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 3389.552ms
    for: 24.821ms
    label: nemesis 71
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 3430.134ms
    for: 95.588ms
    label: nemesis 72
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 3439.787ms
    for: 92.834ms
    label: nemesis 73
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 3474.675ms
    for: 43.034ms
    label: nemesis 74
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 3498.394ms
    for: 68.005ms
    label: nemesis 75
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 3513.33ms
    for: 5.647ms
    label: nemesis 76
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 3577.134ms
    for: 1.901ms
    label: nemesis 77
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 3617.665ms
    for: 32.427ms
    label: nemesis 78
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 3655.83ms
    for: 18.809ms
    label: nemesis 79
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 3680.066ms
    for: 11.879ms
    label: nemesis 80
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 3687.934ms
    for: 5.783ms
    label: nemesis 81
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 3688.133ms
    for: 31.279ms
    label: nemesis 82
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 3692.979ms
    for: 52.422ms
    label: nemesis 83
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 3723.788ms
    for: 61.377ms
    label: nemesis 84
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 3740.393ms
    for: 31.107ms
    label: nemesis 85
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 3872.933ms
    for: 5.282ms
    label: nemesis 86
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 3898.981ms
    for: 30.363ms
    label: nemesis 87
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 4015.716ms
    for: 119.992ms
    label: nemesis 88
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 4126.875ms
    for: 67.104ms
    label: nemesis 89
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 4149.045ms
    for: 3.146ms
    label: nemesis 90
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 4168.141ms
    for: 70.667ms
    label: nemesis 91
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 4215.473ms
    for: 40.506ms
    label: nemesis 92
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 4371.84ms
    for: 2.251ms
    label: nemesis 93
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 4378.124ms
    for: 53.614ms
    label: nemesis 94
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 4409.212ms
    for: 279.581ms
    label: nemesis 95
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 4414.926ms
    for: 34.083ms
    label: nemesis 96
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 4515.509ms
    for: 123.377ms
    label: nemesis 97
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 4527.814ms
    for: 142.008ms
    label: nemesis 98
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 4543.113ms
    for: 46.707ms
    label: nemesis 99
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 4566.048ms
    for: 9.231ms
    label: nemesis 100
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 4573.592ms
    for: 4.798ms
    label: nemesis 101
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 4636.529ms
    for: 7.045ms
    label: nemesis 102
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 4679.462ms
    for: 29.789ms
    label: nemesis 103
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 4687.406ms
    for: 71.713ms
    label: nemesis 104
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 4735.466ms
    for: 26.237ms
    label: nemesis 105
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 4801.494ms
    for: 10.598ms
    label: nemesis 106
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 4815.804ms
    for: 30.407ms
    label: nemesis 107
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 4842.894ms
    for: 46.06ms
    label: nemesis 108
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 4877.235ms
    for: 18.994ms
    label: nemesis 109
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 4897.89ms
    for: 9.625ms
    label: nemesis 110
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 4904.766ms
    for: 8.317ms
    label: nemesis 111
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 4910.502ms
    for: 42.184ms
    label: nemesis 112
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 4938.617ms
    for: 18.539ms
    label: nemesis 113
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 4976.144ms
    for: 14.309ms
    label: nemesis 114
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 4994.753ms
    for: 39.869ms
    label: nemesis 115
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 5004.421ms
    for: 127.548ms
    label: nemesis 116
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 5092.524ms
    for: 69.006ms
    label: nemesis 117
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 5216.056ms
    for: 7.344ms
    label: nemesis 118
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 5384.966ms
    for: 27.036ms
    label: nemesis 119
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 5388.405ms
    for: 64.019ms
    label: nemesis 120
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 5689.159ms
    for: 61.05ms
    label: nemesis 121
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 5724.665ms
    for: 27.041ms
    label: nemesis 122
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 5772.863ms
    for: 9.919ms
    label: nemesis 123
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 5799.461ms
    for: 15.168ms
    label: nemesis 124
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 5835.333ms
    for: 29.704ms
    label: nemesis 125
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 5926.116ms
    for: 7.092ms
    label: nemesis 126
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 5942.398ms
    for: 50.872ms
    label: nemesis 127
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 5974.617ms
    for: 36.363ms
    label: nemesis 128
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 5983.106ms
    for: 7.988ms
    label: nemesis 129
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 5995.049ms
    for: 20.463ms
    label: nemesis 130
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 6056.287ms
    for: 110.019ms
    label: nemesis 131
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 6135.365ms
    for: 110.68ms
    label: nemesis 132
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 6145.832ms
    for: 74.704ms
    label: nemesis 133
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 6500.757ms
    for: 250.422ms
    label: nemesis 134
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 6557.204ms
    for: 51.741ms
    label: nemesis 135
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 6560.191ms
    for: 8.66ms
    label: nemesis 136
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 6564.023ms
    for: 5.06ms
    label: nemesis 137
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 6567.374ms
    for: 64.372ms
    label: nemesis 138
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 6588.745ms
    for: 20.598ms
    label: nemesis 139
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 6625.529ms
    for: 77.178ms
    label: nemesis 140
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 6647.808ms
    for: 380.215ms
    label: nemesis 141
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 6654.394ms
    for: 21.059ms
    label: nemesis 142
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 6672.636ms
    for: 63.182ms
    label: nemesis 143
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 6736.239ms
    for: 256.555ms
    label: nemesis 144
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 6752.401ms
    for: 57.998ms
    label: nemesis 145
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 6817.899ms
    for: 199.61ms
    label: nemesis 146
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 6944.728ms
    for: 18.713ms
    label: nemesis 147
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 7131.57ms
    for: 12.3ms
    label: nemesis 148
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 7137.619ms
    for: 110.545ms
    label: nemesis 149
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 7140.637ms
    for: 8.463ms
    label: nemesis 150
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 7237.313ms
    for: 27.28ms
    label: nemesis 151
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 7248.172ms
    for: 1.564ms
    label: nemesis 152
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 7267.645ms
    for: 37.115ms
    label: nemesis 153
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 7281.952ms
    for: 67.83ms
    label: nemesis 154
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 7294.814ms
    for: 49.861ms
    label: nemesis 155
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 7297.636ms
    for: 48.908ms
    label: nemesis 156
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 7316.82ms
    for: 58.467ms
    label: nemesis 157
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 7381.105ms
    for: 647us
    label: nemesis 158
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 7455.877ms
    for: 45.934ms
    label: nemesis 159
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 7587.174ms
    for: 162.567ms
    label: nemesis 160
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 7650.313ms
    for: 1.16ms
    label: nemesis 161
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 7680.669ms
    for: 62.018ms
    label: nemesis 162
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 7778.793ms
    for: 41.526ms
    label: nemesis 163
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 7887.297ms
    for: 26.337ms
    label: nemesis 164
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 7890.557ms
    for: 6.22ms
    label: nemesis 165
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 7894.302ms
    for: 85.871ms
    label: nemesis 166
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 7967.072ms
    for: 15.799ms
    label: nemesis 167
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 8044.697ms
    for: 17.615ms
    label: nemesis 168
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 8206.009ms
    for: 72.849ms
    label: nemesis 169
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 8222.595ms
    for: 1.654ms
    label: nemesis 170
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 8223.499ms
    for: 148.938ms
    label: nemesis 171
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 8406.881ms
    for: 38.627ms
    label: nemesis 172
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 8450.405ms
    for: 39.012ms
    label: nemesis 173
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 8477.743ms
    for: 27.516ms
    label: nemesis 174
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 8718.426ms
    for: 102.941ms
    label: nemesis 175
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 8724.757ms
    for: 7.47ms
    label: nemesis 176
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 8731.433ms
    for: 33.71ms
    label: nemesis 177
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 8767.041ms
    for: 77.959ms
    label: nemesis 178
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 8858.788ms
    for: 9.791ms
    label: nemesis 179
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 8864.473ms
    for: 113.636ms
    label: nemesis 180
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 8947.927ms
    for: 41.272ms
    label: nemesis 181
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 9109.228ms
    for: 22.978ms
    label: nemesis 182
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 9130.521ms
    for: 99.149ms
    label: nemesis 183
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 9142.194ms
    for: 16.733ms
    label: nemesis 184
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 9185.781ms
    for: 65.561ms
    label: nemesis 185
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 9300.368ms
    for: 81.358ms
    label: nemesis 186
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 9372.795ms
    for: 16.031ms
    label: nemesis 187
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 9456.604ms
    for: 111.177ms
    label: nemesis 188
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 9456.82ms
    for: 64.078ms
    label: nemesis 189
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 9476.345ms
    for: 107.459ms
    label: nemesis 190
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 9494.252ms
    for: 44.391ms
    label: nemesis 191
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 9611.943ms
    for: 13.828ms
    label: nemesis 192
    damage: recoverable
    pause:
      targets:
        - redis
  - at: 9614.188ms
    for: 88.336ms
    label: nemesis 193
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 9664.837ms
    for: 11.881ms
    label: nemesis 194
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 9686.153ms
    for: 53.743ms
    label: nemesis 195
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 9707.13ms
    for: 9.982ms
    label: nemesis 196
    damage: recoverable
    pause:
      targets:
        - worker2
  - at: 9893.533ms
    for: 32.077ms
    label: nemesis 197
    damage: recoverable
    pause:
      targets:
        - worker1
  - at: 9996.251ms
    for: 3.749ms
    label: nemesis 198
    damage: recoverable
    pause:
      targets:
        - redis
checks:
  - progress:
      within: 67.5s
  - lease
seeds:
  - "16"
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
