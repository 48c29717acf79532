extends: raft/partition
protocol: zoo/raft-leads-unheard
seeds: [52+firsts]
expect: { verdict: failed, by: progress, within: 1000 }
