extends: raft/churn
protocol: zoo/raft-forgets-vote
seeds: [111]
expect: { verdict: failed, within: 500 }
