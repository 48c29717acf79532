extends: ./members.yaml
machines: { n: { count: 1 } }
workload: { type: kv, run: ./defragment.mjs }
# Without power failures, which lose writes in this release for another reason.
nemesis: { storage: [keep] }
