schema: 1
extends: ./expiry.yaml
name: entries with a time to live of their own
about: >
  Every value is set with its own time to live. No value may be stale for longer
  than the longest of them, whatever happens to wall clocks.
options: { ttl: 400ms }
workload: { ttlMax: 400ms }
