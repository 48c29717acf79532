extends: replication/primary-sessions
protocol: zoo/primary-session-forgets-reads
seeds: [3+priorities]
expect: { verdict: failed, by: monotonic-reads, within: 500 }
