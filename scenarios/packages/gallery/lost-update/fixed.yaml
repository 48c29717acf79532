extends: ./broken.yaml
name: a transaction that locks its row loses no update
machines:
  api: { args: [fixed] }
