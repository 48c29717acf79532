schema: 1
name: memcache
protocol: ../../protocols/deep/memcache.ts
nodes:
  cache: 2
  database: 1
options:
  bug: token-reuse
duration: 10813.082ms
recovery: 2970.313ms
temporary:
  - network.latency
  - network.duplicate
  - network.reorder
  - workload.rate
core: all
readBack: failovers
network:
  latency:
    dist: exponential
    mean: 63ms
  loss: 0%
  duplicate: 60%
  reorder:
    odds: 30%
    by:
      dist: exponential
      mean: 1s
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
  type: cache
  clients: 3
  rate: 31
  keys: 1
  stopAfter: 1091s
  script:
    - client: c1
      f: get
      key: a
      at: 59.192ms
    - client: c2
      f: get
      key: a
      at: 68.411ms
    - client: c3
      f: get
      key: a
      at: 102.331ms
    - client: c1
      f: get
      key: a
      at: 458.727ms
    - client: c2
      f: get
      key: a
      at: 1515.637ms
    - client: c3
      f: put
      key: a
      at: 5738.173ms
      value: 1
    - client: c3
      f: put
      key: a
      at: 5955.802ms
      value: 2
    - client: c3
      f: get
      key: a
      at: 6103.983ms
    - client: c3
      f: get
      key: a
      at: 6439.452ms
    - client: c2
      f: get
      key: a
      at: 6774.25ms
    - client: c3
      f: put
      key: a
      at: 6885.54ms
      value: 3
    - client: c1
      f: put
      key: a
      at: 6933.475ms
      value: 4
    - client: c2
      f: get
      key: a
      at: 6957.586ms
    - client: c3
      f: put
      key: a
      at: 7004.084ms
      value: 5
    - client: c1
      f: get
      key: a
      at: 7133.886ms
    - client: c2
      f: get
      key: a
      at: 7207.234ms
    - client: c1
      f: get
      key: a
      at: 7397.388ms
    - client: c2
      f: get
      key: a
      at: 7655.012ms
    - client: c2
      f: get
      key: a
      at: 7686.219ms
    - client: c2
      f: get
      key: a
      at: 8313.802ms
    - client: c3
      f: get
      key: a
      at: 9123.837ms
    - client: c2
      f: get
      key: a
      at: 9706.785ms
    - client: c1
      f: get
      key: a
      at: 10063.803ms
    - client: c2
      f: put
      key: a
      at: 10103.629ms
      value: 6
    - client: c3
      f: put
      key: a
      at: 10337.285ms
      value: 7
    - client: c2
      f: get
      key: a
      at: 10447.543ms
    - client: c3
      f: get
      key: a
      at: 10562.902ms
    - client: c1
      f: get
      key: a
      at: 10787.735ms
    - client: c3
      f: get
      key: a
      at: 10925.296ms
    - client: c1
      f: get
      key: a
      at: 10963.867ms
    - client: c3
      f: get
      key: a
      at: 10982.179ms
    - client: c1
      f: put
      key: a
      at: 10996.504ms
      value: 8
    - client: c3
      f: get
      key: a
      at: 11072.892ms
    - client: c3
      f: get
      key: a
      at: 11081.327ms
    - client: c1
      f: get
      key: a
      at: 11116.521ms
    - client: c1
      f: get
      key: a
      at: 11126.408ms
    - client: c3
      f: get
      key: a
      at: 11129.742ms
    - client: c3
      f: get
      key: a
      at: 11162.177ms
    - client: c3
      f: get
      key: a
      at: 11168.952ms
    - client: c1
      f: get
      key: a
      at: 11208.929ms
    - client: c1
      f: get
      key: a
      at: 11233.6ms
    - client: c3
      f: put
      key: a
      at: 11283.45ms
      value: 9
    - client: c1
      f: put
      key: a
      at: 11352.845ms
      value: 10
    - client: c1
      f: get
      key: a
      at: 11368.149ms
    - client: c3
      f: get
      key: a
      at: 11376.36ms
    - client: c3
      f: get
      key: a
      at: 11394.496ms
    - client: c1
      f: put
      key: a
      at: 11450.35ms
      value: 11
    - client: c3
      f: get
      key: a
      at: 11501.871ms
    - client: c3
      f: get
      key: a
      at: 11.523s
    - client: c1
      f: put
      key: a
      at: 11569.525ms
      value: 12
    - client: c1
      f: put
      key: a
      at: 11601.686ms
      value: 13
    - client: c1
      f: get
      key: a
      at: 11615.665ms
    - client: c3
      f: get
      key: a
      at: 11630.746ms
    - client: c3
      f: get
      key: a
      at: 11685.242ms
    - client: c1
      f: get
      key: a
      at: 11714.929ms
    - client: c3
      f: get
      key: a
      at: 11733.015ms
    - client: c3
      f: get
      key: a
      at: 11744.467ms
    - client: c3
      f: get
      key: a
      at: 11809.454ms
    - client: c1
      f: get
      key: a
      at: 11819.504ms
    - client: c3
      f: get
      key: a
      at: 11843.592ms
    - client: c1
      f: get
      key: a
      at: 11888.143ms
    - client: c3
      f: get
      key: a
      at: 11902.676ms
    - client: c1
      f: get
      key: a
      at: 11930.711ms
    - client: c1
      f: get
      key: a
      at: 11940.45ms
    - client: c1
      f: put
      key: a
      at: 12007.371ms
      value: 14
    - client: c3
      f: get
      key: a
      at: 12018.316ms
    - client: c1
      f: put
      key: a
      at: 12054.804ms
      value: 15
    - client: c1
      f: get
      key: a
      at: 12083.046ms
    - client: c3
      f: get
      key: a
      at: 12097.193ms
    - client: c3
      f: get
      key: a
      at: 12113.443ms
    - client: c3
      f: get
      key: a
      at: 12183.89ms
    - client: c1
      f: get
      key: a
      at: 12193.747ms
    - client: c3
      f: get
      key: a
      at: 12210.5ms
    - client: c1
      f: get
      key: a
      at: 12236.759ms
    - client: c1
      f: get
      key: a
      at: 12262.82ms
    - client: c3
      f: get
      key: a
      at: 12310.45ms
    - client: c1
      f: get
      key: a
      at: 12313.824ms
    - client: c1
      f: get
      key: a
      at: 12385.96ms
    - client: c3
      f: put
      key: a
      at: 12387.289ms
      value: 16
    - client: c1
      f: get
      key: a
      at: 12424.09ms
    - client: c3
      f: get
      key: a
      at: 12459.51ms
    - client: c3
      f: get
      key: a
      at: 12470.29ms
    - client: c3
      f: get
      key: a
      at: 12534.243ms
    - client: c1
      f: get
      key: a
      at: 12557.888ms
    - client: c3
      f: get
      key: a
      at: 12595.135ms
    - client: c1
      f: put
      key: a
      at: 12619.721ms
      value: 17
    - client: c3
      f: put
      key: a
      at: 12682.043ms
      value: 18
    - client: c1
      f: get
      key: a
      at: 12731.272ms
    - client: c3
      f: put
      key: a
      at: 12791.011ms
      value: 19
    - client: c1
      f: get
      key: a
      at: 12832.841ms
    - client: c3
      f: get
      key: a
      at: 12880.427ms
    - client: c1
      f: get
      key: a
      at: 12926.662ms
    - client: c3
      f: get
      key: a
      at: 12931.233ms
    - client: c2
      f: put
      key: a
      at: 12953.24ms
      value: 20
    - client: c3
      f: get
      key: a
      at: 13001.637ms
    - client: c2
      f: get
      key: a
      at: 13004.229ms
    - client: c3
      f: get
      key: a
      at: 13007.65ms
    - client: c1
      f: get
      key: a
      at: 13043.531ms
    - client: c1
      f: get
      key: a
      at: 13051.914ms
    - client: c3
      f: get
      key: a
      at: 13083.81ms
    - client: c2
      f: get
      key: a
      at: 13108.77ms
    - client: c3
      f: get
      key: a
      at: 13117.57ms
    - client: c3
      f: get
      key: a
      at: 13145.855ms
    - client: c1
      f: put
      key: a
      at: 13149.792ms
      value: 21
    - client: c1
      f: put
      key: a
      at: 13159.854ms
      value: 22
    - client: c2
      f: put
      key: a
      at: 13227.416ms
      value: 23
    - client: c2
      f: get
      key: a
      at: 13253.959ms
    - client: c3
      f: get
      key: a
      at: 13264.02ms
    - client: c1
      f: get
      key: a
      at: 13284.145ms
    - client: c2
      f: get
      key: a
      at: 13362.249ms
    - client: c3
      f: get
      key: a
      at: 13375.523ms
    - client: c2
      f: get
      key: a
      at: 13378.823ms
    - client: c1
      f: get
      key: a
      at: 13384.286ms
    - client: c2
      f: get
      key: a
      at: 13429.147ms
    - client: c1
      f: put
      key: a
      at: 13429.718ms
      value: 24
    - client: c3
      f: get
      key: a
      at: 13438.499ms
    - client: c3
      f: get
      key: a
      at: 13482.989ms
    - client: c2
      f: get
      key: a
      at: 13502.448ms
    - client: c1
      f: get
      key: a
      at: 13503.578ms
    - client: c2
      f: get
      key: a
      at: 13516.2ms
    - client: c3
      f: get
      key: a
      at: 13553.777ms
    - client: c1
      f: get
      key: a
      at: 13587.814ms
    - client: c1
      f: get
      key: a
      at: 13616.138ms
    - client: c3
      f: get
      key: a
      at: 13619.953ms
    - client: c2
      f: get
      key: a
      at: 13633.187ms
    - client: c2
      f: get
      key: a
      at: 13641.938ms
    - client: c3
      f: get
      key: a
      at: 13692.008ms
    - client: c3
      f: get
      key: a
      at: 13727.375ms
    - client: c1
      f: put
      key: a
      at: 13729.645ms
      value: 25
    - client: c2
      f: get
      key: a
      at: 13757.733ms
    - client: c3
      f: get
      key: a
      at: 13758.101ms
    - client: c1
      f: get
      key: a
      at: 13770.292ms
    - client: c1
      f: put
      key: a
      at: 13797.728ms
      value: 26
    - client: c2
      f: get
      key: a
      at: 13810.578ms
    - client: c3
      f: get
      key: a
      at: 13894.481ms
faults:
  - at: 414.756ms
    for: 219.84ms
    label: starvation 1
    packet:
      targets:
        - m2
        - m1
      loss: 100%
      duplicate: 0%
      delay: 0s
      message: select answer
  - at: 431.795ms
    for: 1us
    label: restart after sending 1
    damage: recoverable
    kill:
      targets:
        - m2
      storage: lose-all
      afterEffects:
        - 0
  - at: 471.22ms
    for: 81.899ms
    label: nemesis 1
    damage: recoverable
    kill:
      targets:
        - d1
      storage: torn
      afterEffects:
        - 11
  - at: 621.369ms
    for: 2.119ms
    label: nemesis 2
    damage: recoverable
    kill:
      targets:
        - m1
      storage: lose-unsynced
      afterEffects:
        - 2
  - at: 719.523ms
    for: 64.744ms
    label: nemesis 3
    damage: recoverable
    kill:
      targets:
        - m2
      storage: lose-unsynced
      afterEffects:
        - 15
  - at: 1171.85ms
    for: 384.703ms
    label: nemesis 4
    damage: recoverable
    kill:
      targets:
        - m1
      storage: lose-unsynced
      afterEffects:
        - 2
  - at: 1380.412ms
    for: 23.227ms
    label: starvation 2
    packet:
      targets:
        - m1
        - m2
        - d1
      loss: 100%
      duplicate: 0%
      delay: 0s
      message: get
  - at: 1552.074ms
    for: 1062.5ms
    label: starvation 3
    packet:
      targets:
        - m1
        - m2
        - d1
      loss: 100%
      duplicate: 0%
      delay: 0s
      message: select answer
  - at: 1569.051ms
    for: 1us
    label: restart after sending 2
    damage: recoverable
    kill:
      targets:
        - m2
      storage: keep
      afterEffects:
        - 0
  - at: 2008.655ms
    for: 540.251ms
    label: nemesis 6
    damage: recoverable
    kill:
      targets:
        - m1
      storage: keep
      afterEffects:
        - 16
  - at: 2578.576ms
    for: 550.752ms
    label: nemesis 9
    damage: recoverable
    kill:
      targets:
        - m1
      storage: keep
      afterEffects:
        - 4
  - at: 2670.467ms
    for: 937.5ms
    label: starvation 4
    packet:
      targets:
        - m1
        - m2
        - d1
      loss: 100%
      duplicate: 0%
      delay: 0s
      message: select answer
  - at: 3529.284ms
    for: 29.655ms
    label: nemesis 14
    damage: recoverable
    kill:
      targets:
        - d1
      storage: lose-unsynced
      afterEffects:
        - 2
  - at: 3612.2ms
    for: 107.6ms
    label: nemesis 15
    damage: recoverable
    pause:
      targets:
        - m2
  - at: 4227.084ms
    for: 112.464ms
    label: nemesis 17
    damage: recoverable
    kill:
      targets:
        - m2
      storage: torn
      afterEffects:
        - 22
  - at: 4307.964ms
    for: 147.16ms
    label: starvation 5
    packet:
      targets:
        - m2
      loss: 0%
      duplicate: 0%
      delay:
        dist: uniform
        min: 160ms
        max: 320ms
      message: get answer
  - at: 5399.579ms
    for: 275.434ms
    label: nemesis 18
    damage: recoverable
    pause:
      targets:
        - m1
  - at: 5593.916ms
    for: 240.654ms
    label: starvation 6
    packet:
      targets:
        - m1
        - d1
      loss: 0%
      duplicate: 0%
      delay:
        dist: uniform
        min: 320ms
        max: 640ms
      message: select
  - at: 5691.798ms
    for: 191.074ms
    label: nemesis 20
    damage: recoverable
    kill:
      targets:
        - m2
      storage: lose-unsynced
      afterEffects:
        - 3
  - at: 6573.119ms
    for: 14.799ms
    label: starvation 7
    packet:
      targets:
        - d1
        - m1
      loss: 100%
      duplicate: 0%
      delay: 0s
      message: select answer
  - at: 6738.317ms
    for: 72.982ms
    label: nemesis 21
    damage: recoverable
    pause:
      targets:
        - m1
  - at: 6932.082ms
    for: 12.601ms
    label: starvation 8
    packet:
      targets:
        - d1
        - m2
      loss: 0%
      duplicate: 0%
      delay:
        dist: uniform
        min: 40ms
        max: 80ms
      message: update answer
  - at: 6986.851ms
    for: 1us
    label: restart after sending 4
    damage: recoverable
    kill:
      targets:
        - m2
      storage: keep
      afterEffects:
        - 0
  - at: 7037.25ms
    for: 65.648ms
    label: nemesis 22
    damage: recoverable
    kill:
      targets:
        - d1
      storage: lose-unsynced
      afterEffects:
        - 4
  - at: 7085.415ms
    for: 155.936ms
    label: starvation 9
    packet:
      targets:
        - m2
        - m1
      loss: 0%
      duplicate: 0%
      delay:
        dist: uniform
        min: 160ms
        max: 320ms
      message: update answer
  - at: 7231.797ms
    for: 1us
    label: restart after sending 5
    damage: recoverable
    kill:
      targets:
        - m2
      storage: lose-all
      afterEffects:
        - 0
  - at: 7425.007ms
    for: 1.75s
    label: starvation 10
    packet:
      targets:
        - m1
        - d1
      loss: 0%
      duplicate: 0%
      delay:
        dist: uniform
        min: 20ms
        max: 40ms
      message: delete answer
  - at: 7438.711ms
    for: 94.074ms
    label: nemesis 23
    damage: recoverable
    kill:
      targets:
        - m2
      storage: lose-unsynced
      afterEffects:
        - 12
  - at: 7605.708ms
    for: 163.095ms
    label: nemesis 24
    damage: recoverable
    kill:
      targets:
        - m2
      storage: torn
      afterEffects:
        - 3
  - at: 7818.504ms
    for: 1us
    label: restart after sending 8
    damage: recoverable
    kill:
      targets:
        - m2
      storage: lose-all
      afterEffects:
        - 0
  - at: 7995.015ms
    for: 76.338ms
    label: nemesis 25
    damage: recoverable
    kill:
      targets:
        - m1
      storage: torn
      afterEffects:
        - 23
  - at: 8276.688ms
    for: 107.526ms
    label: nemesis 26
    damage: recoverable
    pause:
      targets:
        - m2
  - at: 8390.26ms
    for: 171.756ms
    label: nemesis 27
    damage: recoverable
    kill:
      targets:
        - m2
      storage: keep
      afterEffects:
        - 22
  - at: 8814.843ms
    for: 407.449ms
    label: nemesis 28
    damage: recoverable
    kill:
      targets:
        - m1
      storage: lose-unsynced
      afterEffects:
        - 11
  - at: 9248.383ms
    for: 1564.698ms
    label: starvation 11
    packet:
      targets:
        - m1
        - m2
        - d1
      loss: 0%
      duplicate: 0%
      delay:
        dist: uniform
        min: 20ms
        max: 40ms
      message: get answer
  - at: 9362.285ms
    for: 229.977ms
    label: nemesis 31
    damage: recoverable
    pause:
      targets:
        - m1
  - at: 9903.08ms
    for: 131.53ms
    label: nemesis 32
    damage: recoverable
    pause:
      targets:
        - m2
  - at: 10498.572ms
    for: 1us
    label: restart after sending 9
    damage: recoverable
    kill:
      targets:
        - m2
      storage: lose-all
      afterEffects:
        - 0
  - at: 10751.881ms
    for: 4.915ms
    label: nemesis 33
    damage: recoverable
    kill:
      targets:
        - d1
      storage: lose-unsynced
      afterEffects:
        - 12
checks:
  - fresh-as-promised
seeds:
  - "510"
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
regression: fresh-as-promised
