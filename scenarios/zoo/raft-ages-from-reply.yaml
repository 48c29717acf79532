extends: raft/follower-reads
protocol: zoo/raft-ages-from-reply
seeds: [85+majorities]
expect: { verdict: failed, by: bounded-staleness, within: 2000 }
