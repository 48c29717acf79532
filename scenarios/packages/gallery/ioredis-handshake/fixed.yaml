extends: ./broken.yaml
name: ioredis 6.2.0 keeps reconnecting
machines:
  app: { args: [ioredis] }
