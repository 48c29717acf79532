extends: ./broken.yaml
name: postgres.js 4.4.0 settles the queued queries of a transaction
machines:
  bank: { args: [postgres] }
