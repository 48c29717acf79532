# Only kills that keep the disk. Other faults lead to other failures first.
extends: ./cluster.yaml
nemesis: { faults: [kill], storage: [keep] }
workload: { run: ./without-cas.mjs }
