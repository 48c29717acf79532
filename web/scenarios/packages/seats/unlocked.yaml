schema: 1
extends: ./locked.yaml
name: bookings that count the seats without a lock
machines:
  api: { args: [none] }
expect: { verdict: failed, by: serial-equivalence }
