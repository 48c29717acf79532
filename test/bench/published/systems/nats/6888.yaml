# Without power failures, which lose writes in this release for another reason.
extends: ./cluster.yaml
nemesis: { storage: [keep] }
workload: { run: ./without-cas.mjs }
