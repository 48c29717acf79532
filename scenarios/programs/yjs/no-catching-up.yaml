schema: 1
name: editors that do not catch up
about: >
  Three editors send each other their changes, but do not ask for what they missed while they were disconnected. So an editor that
  was killed lacks older notes forever.
machines:
  editor: { run: ./editor.js, count: 3, env: { EDITORS: editor1 editor2 editor3, CATCHES_UP: no } }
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
seeds: [4+events]
expect: { verdict: failed, by: convergence }
