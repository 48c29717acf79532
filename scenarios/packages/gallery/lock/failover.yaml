extends: ./pause.yaml
name: a failover forgets a lock
machines:
  cache: { failoverAfter: 500ms }
  standby: { service: redis, replicaOf: cache }
faults:
  - { at: 1s, for: 1500ms, partition: { groups: [[cache], [standby]] } }
expect: { verdict: failed, by: assertions, within: 20 }
