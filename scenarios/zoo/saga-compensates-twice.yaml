extends: transactions/bookings
protocol: zoo/saga-compensates-twice
seeds: [4]
expect: { verdict: failed, by: saga-order }
