extends: replication/primary-partition
protocol: zoo/primary-unfenced
seeds: [2+events]
expect: { verdict: failed, by: never-decreases, within: 200 }
