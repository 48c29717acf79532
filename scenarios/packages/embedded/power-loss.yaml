schema: 1
name: the embedded engines refuse a power loss
machines:
  cache: { service: redis, engine: embedded }
duration: 500ms
recovery: 500ms
workload: { type: none, clients: 1 }
faults:
  - { at: 100ms, kill: { targets: [cache], storage: lose-unsynced } }
