extends: replication/primary-sessions
protocol: zoo/primary-session-forgets-reads
seeds: [34]
expect: { verdict: failed, by: monotonic-reads, within: 500 }
