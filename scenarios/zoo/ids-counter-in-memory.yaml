extends: ids/counter
protocol: zoo/ids-counter-in-memory
seeds: [1]
expect: { verdict: failed, by: rising-ids }
