schema: 1
extends: ./bug.yaml
name: a stock that two instances update conditionally
about: An instance writes the stock back only if its version is still the same, and otherwise starts over.
machines:
  api: { env: { FIXED: 1 } }
