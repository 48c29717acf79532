extends: replication/multi-primary-members
protocol: zoo/multi-primary-forgets-former-members
seeds: [8+quorums]
expect: { verdict: failed, by: updates-kept, within: 2000 }
