extends: transactions/reservations
protocol: zoo/tcc-reserves-late
seeds: [1]
expect: { verdict: failed, by: cancelled-for-good }
