extends: ./failover.yaml
name: fencing stops a holder that a failover has forgotten
machines:
  worker: { args: [fixed] }
