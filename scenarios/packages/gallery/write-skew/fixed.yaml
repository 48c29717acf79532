extends: ./broken.yaml
name: SERIALIZABLE prevents write skew
machines:
  alice: { args: [fixed] }
  bob: { args: [fixed] }
