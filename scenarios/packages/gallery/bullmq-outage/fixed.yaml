extends: ./broken.yaml
name: a worker of BullMQ 6.9.14 survives an outage
machines:
  app: { args: [bullmq] }
