extends: transactions/reservations
protocol: zoo/tcc-undoes-nothing
seeds: [1]
expect: { verdict: failed, by: nothing-reserved }
