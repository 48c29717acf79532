extends: replication/primary-manual
protocol: zoo/primary-promoted-unfenced
seeds: [2+events]
expect: failed
