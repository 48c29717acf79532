extends: replication/multi-primary-siblings
protocol: zoo/multi-primary-never-exchanges
seeds: [1]
expect: { verdict: failed, by: siblings-kept }
