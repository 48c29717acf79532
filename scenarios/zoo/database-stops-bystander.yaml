extends: locks/deadlocks
protocol: zoo/database-stops-bystander
seeds: [1]
expect: { verdict: failed, by: no-deadlock }
