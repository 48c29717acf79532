extends: replication/primary-changes
protocol: zoo/primary-forgets-former-members
seeds: [33+majorities]
expect: { verdict: failed, within: 500 }
