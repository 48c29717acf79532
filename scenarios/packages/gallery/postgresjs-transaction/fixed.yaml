extends: ./broken.yaml
name: postgres.js 4.4.0 commits all of a transaction or nothing
machines:
  bank: { args: [postgres] }
