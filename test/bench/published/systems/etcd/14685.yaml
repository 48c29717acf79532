extends: ./members.yaml
machines: { n: { count: 1 } }
workload: { type: kv, run: ./defragment.mjs }
