machines:
  n:
    run: etcd
    count: 3
    args:
      - --name={machine}
      - --initial-cluster={all {machine}=http://{machine}:2380}
      - --initial-advertise-peer-urls=http://{machine}:2380
      - --listen-peer-urls=http://0.0.0.0:2380
      - --advertise-client-urls=http://{machine}:2379
      - --listen-client-urls=http://0.0.0.0:2379
      - --snapshot-count=50
    rejoin: { env: { ETCD_INITIAL_CLUSTER_STATE: existing } }
operator:
  remove: node member.mjs remove {machine} {leader}
  add: node member.mjs add {machine} {leader}
workload:
  model: kv
  target: http://n:2379
  requests:
    put: { request: POST /v3/kv/put, json: { key: '{key as base64}', value: '{value as base64}' } }
    get: { request: 'POST /v3/kv/range -> kvs[0].value', json: { key: '{key as base64}' }, missing: { status: 200, $.kvs: null } }
nemesis: {}
