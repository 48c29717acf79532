extends: transactions/bookings
protocol: zoo/saga-compensates-early
seeds: [1]
expect: { verdict: failed, by: saga-order }
