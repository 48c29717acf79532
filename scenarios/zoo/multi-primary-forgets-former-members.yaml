extends: replication/multi-primary-members
protocol: zoo/multi-primary-forgets-former-members
seeds: [58+events]
expect: { verdict: failed, by: updates-kept, within: 2000 }
