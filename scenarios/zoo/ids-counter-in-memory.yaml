extends: ids/counter
protocol: zoo/ids-counter-in-memory
seeds: [2+events]
expect: { verdict: failed, by: rising-ids }
