# s2 gets its step, but does not answer until the saga has timed out.
extends: ./272.yaml
duration: 50s
recovery: 2m
readBack: reads
checks: [all-or-nothing, promises-kept]
workload:
  clients: 1
  script:
    - { client: c1, at: 1s, f: book, value: [[s1, 1], [s2, 1]] }
    - { client: c1, at: 3s, f: book, value: [[s1, 2], [s2, 2]] }
faults: [{ at: 2s, for: 40s, pause: { targets: [s2] } }]
