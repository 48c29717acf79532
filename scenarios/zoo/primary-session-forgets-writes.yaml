extends: replication/primary-sessions
protocol: zoo/primary-session-forgets-writes
seeds: [5]
expect: { verdict: failed, by: read-your-writes }
