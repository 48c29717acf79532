extends: replication/multi-primary-objects
protocol: zoo/multi-primary-answers-early
seeds: [9]
expect: { verdict: failed, by: updates-kept, within: 200 }
