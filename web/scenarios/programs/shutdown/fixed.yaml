schema: 1
extends: ./bug.yaml
name: a service that finishes its requests before it exits
about: A replica that is told to stop accepts no more connections, and exits when the others have ended.
machines:
  api: { env: { FIXED: 1 } }
