extends: ./pause.yaml
name: fencing stops a holder that was paused
machines:
  worker: { args: [fixed] }
