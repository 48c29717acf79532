extends: ./broken.yaml
name: locks are fresh if the caller retries instead of Redlock
machines:
  worker: { args: [fixed] }
