extends: ./broken.yaml
name: leases keep stale values out of the cache
machines:
  reader: { args: [fixed] }
  writer: { args: [fixed] }
