schema: 1
extends: ./locked.yaml
name: serializable bookings
about: A booking may be refused because of another one, and the sequence then skips its id. Neither is a race.
machines:
  api: { args: [serializable] }
