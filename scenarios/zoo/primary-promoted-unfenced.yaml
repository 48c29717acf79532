extends: replication/primary-manual
protocol: zoo/primary-promoted-unfenced
seeds: [3+priorities]
expect: failed
