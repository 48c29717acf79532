schema: 1
extends: ./bug.yaml
name: a shop that repeats charges with an idempotency key
about: The payment provider recognises a charge that the shop repeats.
machines:
  shop: { run: ./shop.js, env: { FIXED: 1 } }
