extends: replication/primary-changes
protocol: zoo/primary-asks-former-members
seeds: [8]
expect: { verdict: failed, within: 500 }
