extends: replication/multi-primary-members
protocol: zoo/multi-primary-forgets-former-members
seeds: [119]
expect: { verdict: failed, by: updates-kept, within: 2000 }
