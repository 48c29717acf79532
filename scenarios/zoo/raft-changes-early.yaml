extends: raft/handover
protocol: zoo/raft-changes-early
seeds: [4]
expect: { verdict: failed, by: quorums-intersect, within: 5000 }
