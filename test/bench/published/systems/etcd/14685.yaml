extends: ./members.yaml
machines: { n: { count: 1 } }
workload: { type: kv, run: ./defragment.mjs }
# The client's assertion judges. This release also loses writes, for another reason.
checks: [progress]
