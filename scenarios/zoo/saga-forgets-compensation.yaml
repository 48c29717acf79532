extends: transactions/bookings
protocol: zoo/saga-forgets-compensation
seeds: [2]
expect: { verdict: failed, by: sagas-end }
