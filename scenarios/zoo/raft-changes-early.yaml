extends: raft/handover
protocol: zoo/raft-changes-early
seeds: [345]
expect: { verdict: failed, by: quorums-intersect, within: 5000 }
