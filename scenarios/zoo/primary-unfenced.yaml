extends: replication/primary-partition
protocol: zoo/primary-unfenced
seeds: [11]
expect: { verdict: failed, by: never-decreases, within: 200 }
