schema: 1
extends: ./notes.yaml
name: notes of a service that repeats writes
about: >
  Two instances of an HTTP service repeat a write if the store does not answer in time. The first attempt may still be on its
  way: it then arrives after a newer note, and replaces it.
machines:
  api: { env: { RETRIES: 3 } }
seeds: [9, 15, 36] # A run depends on the version of Node. These fail on 26, on 20 and 22, and on 24.
expect: { verdict: failed, by: linearizable, within: 50 }
