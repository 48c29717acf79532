machines:
  n: { run: sh start.sh, count: 3 }
workload: { type: kv, run: ./client.mjs, clients: 3 }
