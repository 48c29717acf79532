# Puts and gets through the JSON gateway.
extends: ./members.yaml
workload:
  model: kv
  target: http://n:2379
  requests:
    put: { request: POST /v3/kv/put, json: { key: '{key as base64}', value: '{value as base64}' } }
    get: { request: 'POST /v3/kv/range -> kvs[0].value', json: { key: '{key as base64}' }, missing: { status: 200, $.kvs: null } }
