schema: 1
name: an app in which the last webhook to arrive wins
about: A billing provider repeats webhooks until they are accepted, so an old plan can arrive after a newer one.
machines:
  app: ./app.js
  billing: ./billing.js
workload:
  model: self
  consistency: eventual
  requests:
    change: PUT http://billing:8080/customers/{key}/{value}
  observe:
    - GET http://app:8080/customers/{key}
    - GET http://billing:8080/customers/{key}
nemesis: { faults: [packet, pause, partition] }
expect: { verdict: failed, by: serial-equivalence }
