extends: replication/primary-changes
protocol: zoo/primary-forgets-former-members
seeds: [67]
expect: { verdict: failed, within: 500 }
