extends: replication/multi-primary-objects
protocol: zoo/multi-primary-answers-early
seeds: [5+majorities]
expect: { verdict: failed, by: updates-kept, within: 200 }
