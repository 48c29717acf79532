schema: 1
extends: ./bug.yaml
name: an app that ignores old webhooks
about: The app keeps the event with the highest sequence number.
machines:
  app: { run: ./app.js, env: { FIXED: 1 } }
