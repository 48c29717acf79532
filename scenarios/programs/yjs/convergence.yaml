schema: 1
name: editors that share notes
about: >
  Three editors have copies of the same notes, and synchronize them with Yjs 13 over unreliable links. Whatever breaks, all copies
  must be equal in the end.
machines:
  editor: { run: ./editor.js, count: 3, env: { EDITORS: editor1 editor2 editor3 } }
duration: 8s
recovery: 8s
workload:
  clients: 4
  rate: 20
  keys: 2
  model: kv
  writesUntil: 8s
  requests:
    put: PUT http://editor:8080/{key} {value}
    get: GET http://editor:8080/{key}
nemesis: { faults: [kill, partition, packet] }
checks:
  - convergence: { settle: 6s }
  - requests-answered
atLeast: { operations: 50, faults: 1 }
