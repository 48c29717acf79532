extends: locks/coordination
protocol: zoo/lock-trusts-predecessor
seeds: [4]
expect: failed
