extends: replication/primary-partition
protocol: zoo/primary-unfenced
seeds: [11]
expect: { verdict: failed, by: epoch-fencing, within: 200 }
