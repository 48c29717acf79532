extends: ./locked.yaml
name: transfers that read without a lock lose updates
machines:
  bank: { args: [unlocked] }
expect: { verdict: failed, by: assertions, within: 20 }
