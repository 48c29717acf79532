# Only kills. A power failure loses writes in this release, and reads are not promised to be fresh during a change of leader.
extends: ./cluster.yaml
nemesis: { faults: [kill], storage: [keep] }
workload: { run: ./without-cas.mjs }
