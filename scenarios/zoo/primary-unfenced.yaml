extends: replication/primary-partition
protocol: zoo/primary-unfenced
seeds: [3+priorities]
expect: { verdict: failed, by: never-decreases, within: 200 }
