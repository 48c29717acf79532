extends: raft/learners
protocol: zoo/raft-counts-learners
seeds: [1]
expect: { verdict: failed, by: leader-completeness, within: 200 }
