extends: replication/primary-sessions
protocol: zoo/primary-session-forgets-writes
seeds: [1]
expect: { verdict: failed, by: read-your-writes }
