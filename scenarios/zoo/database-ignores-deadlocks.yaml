extends: locks/deadlocks
protocol: zoo/database-ignores-deadlocks
seeds: [1]
expect: { verdict: failed, by: no-deadlock }
