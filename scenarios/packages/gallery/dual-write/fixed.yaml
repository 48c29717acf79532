extends: ./broken.yaml
name: an outbox survives a crash
machines:
  shop: { args: [fixed] }
